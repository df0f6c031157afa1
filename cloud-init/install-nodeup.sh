[ "$(uname -m)" = x86_64 ] || { echo "kopslite: this machine is $(uname -m), and a cluster's programs are for amd64" >&2; exit 1; }
nodeup=/usr/local/bin/nodeup
matches() { echo "{{NODEUP_SHA256}}  $1" | sha256sum --check --status 2>/dev/null; }

# A minimal image has no curl, but cloud-init brings Python, which since 3.13 refuses authorities that curl takes.
download() {
    if command -v curl > /dev/null; then
        curl --fail --silent --show-error --location --connect-timeout 10 --speed-limit 1 --speed-time 30 --retry 3 --output "$2" "$1"
    else
        python3 -c 'import socket, ssl, sys, urllib.request as r; c = ssl.create_default_context(); c.verify_flags &= ~ssl.VERIFY_X509_STRICT; r.install_opener(r.build_opener(r.HTTPSHandler(context=c))); socket.setdefaulttimeout(30); r.urlretrieve(*sys.argv[1:])' "$1" "$2"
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
    return 1
}

libraries() {
    echo "kopslite: installing the libraries that nodeup needs"
    export DEBIAN_FRONTEND=noninteractive
    apt-get -q update && apt-get -qy -o DPkg::Lock::Timeout=300 install libcurl4 ca-certificates
}

# A machine of an autoscaling group has retry_after set, since its group would count it as healthy if it gave up.
attempt() {
    until "$1"; do
        [ -n "${retry_after:-}" ] || { echo "kopslite: $2; this machine does not become a node" >&2; exit 1; }
        echo "kopslite: $2; trying again in $retry_after s" >&2
        sleep "$retry_after"
    done
}

if ! matches "$nodeup"; then
    # The units would prefer an outdated copy to the package's.
    if matches /usr/bin/nodeup; then rm -f "$nodeup" && nodeup=/usr/bin/nodeup; else attempt fetch "nodeup could not be fetched"; fi
fi
if ! said=$("$nodeup" --version 2>&1); then
    # Only a library that is missing can be had from apt; one that is too old stays so.
    case $said in *"cannot open shared object"*) attempt libraries "nodeup's libraries could not be installed" ;; esac
    said=$("$nodeup" --version 2>&1) || {
        echo "kopslite: nodeup does not start on this image: $said; this machine does not become a node" >&2
        exit 1
    }
fi
