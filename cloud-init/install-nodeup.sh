[ "$(uname -m)" = x86_64 ] || { echo "kopslite: this machine is $(uname -m), and a cluster's programs are for amd64" >&2; exit 1; }
nodeup=/usr/local/bin/nodeup
matches() { echo "{{NODEUP_SHA256}}  $1" | sha256sum --check --status 2>/dev/null; }

# A minimal image has no curl, but cloud-init brings Python.
download() {
    if command -v curl > /dev/null; then
        curl --fail --silent --show-error --location --connect-timeout 10 --speed-limit 1 --speed-time 30 --retry 3 --output "$2" "$1"
    else
        python3 -c 'import socket, sys, urllib.request as r; socket.setdefaulttimeout(30); r.urlretrieve(*sys.argv[1:])' "$1" "$2"
    fi
}

fetch() {
    for url in {{NODEUP_SOURCES}}; do
        echo "kopslite: fetching nodeup from $url"
        download "$url" "$nodeup.part" || continue
        if matches "$nodeup.part"; then
            chmod 0755 "$nodeup.part"
            mv "$nodeup.part" "$nodeup"
            return 0
        fi
        echo "kopslite: $url does not serve nodeup with the digest {{NODEUP_SHA256}}" >&2
    done
    rm -f "$nodeup.part"
    echo "kopslite: nodeup could not be fetched; this machine does not become a node" >&2
    return 1
}

# The units would prefer an outdated copy to the package's.
if ! matches "$nodeup" && matches /usr/bin/nodeup; then rm -f "$nodeup" && nodeup=/usr/bin/nodeup; fi
matches "$nodeup" || fetch

if ! "$nodeup" --version > /dev/null; then
    echo "kopslite: installing the libraries that nodeup needs"
    export DEBIAN_FRONTEND=noninteractive
    { apt-get -q update && apt-get -qy -o DPkg::Lock::Timeout=300 install libcurl4 ca-certificates && "$nodeup" --version; } || {
        echo "kopslite: nodeup does not start on this image; this machine does not become a node" >&2
        exit 1
    }
fi
