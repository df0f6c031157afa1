#!/bin/sh
# Makes a freshly booted machine a node: fetches nodeup, checks its digest, and leaves the rest to nodeup.service.
# It holds no secret, for user-data can be read on the machine as long as it lives.
set -eu

install -d -m 0755 /etc/kopslite /usr/local/bin
cat > /etc/kopslite/boot.json <<'BOOT_CONFIG'
{{BOOT_CONFIG}}
BOOT_CONFIG

{{INSTALL_NODEUP}}

cat > /etc/systemd/system/nodeup.service <<'UNIT'
{{NODEUP_UNIT}}
UNIT
systemctl enable nodeup.service
systemctl start --no-block nodeup.service
