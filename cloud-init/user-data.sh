#!/bin/sh
# Makes a freshly booted machine a node: fetches nodeup, checks its digest, and leaves the rest to nodeup.service.
# It holds no secret, for user-data can be read on the machine as long as it lives.
set -eu

install -d -m 0755 /etc/kopslite /usr/local/bin
cat > /etc/kopslite/boot.json <<'BOOT_CONFIG'
{{BOOT_CONFIG}}
BOOT_CONFIG

{{INSTALL_NODEUP}}

# Enabling through systemd reruns all its generators, which only a unit that it may have read already needs.
unit=/etc/systemd/system/nodeup.service wants=/etc/systemd/system/multi-user.target.wants
state=$(systemctl show --value --property LoadState nodeup.service)
cat > $unit <<'UNIT'
{{NODEUP_UNIT}}
UNIT
if [ "$state" = not-found ]; then mkdir -p $wants && ln -sf $unit $wants; else systemctl enable nodeup.service; fi
systemctl start --no-block nodeup.service
