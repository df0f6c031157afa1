#!/bin/sh
# Makes a freshly installed bare-metal machine a node. User-data stays on the machine and on whatever has served it, so
# it holds nothing that lasts: the join document works once, and the access key for the store is only linked to.
set -eu

install -d -m 0755 /etc/kopslite /usr/local/bin
{{INSTALL_NODEUP}}

link={{CREDENTIALS_URL}}
if [ -n "$link" ] && [ ! -e /etc/kopslite/boot.json ]; then
    (umask 077 && download "$link" /etc/kopslite/credentials.part) || {
        echo "kopslite: the access key for the state store could not be fetched; export the user-data with a new link" >&2
        exit 1
    }
    mv /etc/kopslite/credentials.part /etc/kopslite/credentials
fi

"$nodeup" join - <<'JOIN_DOCUMENT'
{{JOIN_DOCUMENT}}
JOIN_DOCUMENT
