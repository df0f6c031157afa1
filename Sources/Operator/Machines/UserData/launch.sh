#!/bin/sh
# Makes a machine that an update has launched a node. Its join document works once, and its key for the store only reaches tickets.
# shellcheck disable=SC2034,SC2154 # the lines that are filled in share these variables
set -eu
retry_after=30

install -d -m 0755 /etc/kopslite /usr/local/bin
document=$(cat <<'JOIN_DOCUMENT'
{{JOIN_DOCUMENT}}
JOIN_DOCUMENT
)
# Puts nodeup in place.{{INSTALL_NODEUP}}

printf '%s\n' "$document" | "$nodeup" join -
