#!/bin/sh
# What the pods of `validate cluster --deep` run, with nothing but busybox: probe.sh serve|ask|write|read|denied|admitted
# A pod's findings are its termination message, a line each, so that they arrive even where logs and exec do not work.
findings=/dev/termination-log
# A new Service takes a moment to reach every node.
patience=12

for tool in cat date grep head httpd nc nslookup sed sleep timeout wget yes; do
    command -v "$tool" > /dev/null || { echo "the image has no $tool" > "$findings"; exit 1; }
done

# retry SECONDS COMMAND…
retry() {
    deadline=$(($(date +%s) + $1))
    shift
    until "$@" > /dev/null 2>&1; do
        [ "$(date +%s)" -lt "$deadline" ] || return 1
        sleep 1
    done
}

# report NAME COMMAND…
report() {
    name=$1
    shift
    if "$@"; then echo "$name ok"; else echo "$name failed"; return 1; fi
}

fetches() { timeout 3 wget -Y off -q -O - "http://$1:8080/$2" | grep -qx "$MARKER"; }
# The answer follows the name; before it stands the server's own address.
resolves() { timeout 3 nslookup -type=a "$API_NAME." | sed -n '/^Name:/,$p' | grep -qwF "$KUBERNETES_SERVICE_HOST"; }
# status ADDRESS PORT REQUEST: prints that of the answer, and never its body, which may be a credential.
status() { { printf '%s\r\n\r\n' "$3"; sleep 1; } | timeout 3 nc "$1" "$2" 2> /dev/null | sed -n '1s|^HTTP/[0-9.]* \([0-9]*\).*|\1|p'; }
# The API server tells a client without TLS that it needs it, which busybox may lack.
reaches_api() { [ -n "$(status "$KUBERNETES_SERVICE_HOST" "$KUBERNETES_SERVICE_PORT" 'GET / HTTP/1.0')" ]; }
# pings ADDRESS SIZE: with one packet of that size, including the headers of IP and ICMP.
pings() { ping -c 1 -W 1 -s $(($2 - 28)) "$1" > /dev/null 2>&1; }

# How many of its own packets this pod has split up.
split_packets() {
    { read -r names; read -r counts; } < /proc/net/snmp
    # shellcheck disable=SC2086 # a word for each name
    set -- $counts
    for name in $names; do
        [ "$name" != FragOKs ] || echo "$1"
        shift
    done
}
# leaves_whole ADDRESS SIZE: whether or not it arrives.
leaves_whole() { before=$(split_packets); pings "$@"; [ "$(split_packets)" = "$before" ]; }

# largest LIMIT TEST ADDRESS: prints the largest size below the limit that passes the test.
largest() {
    passes=100 fails=$1
    while [ $((fails - passes)) -gt 1 ]; do
        size=$(((passes + fails) / 2))
        if "$2" "$3" $size; then passes=$size; else fails=$size; fi
    done
    echo $passes
}

# route_mtu ADDRESS: Cilium gives the route a smaller MTU than the link, and neither busybox nor /proc shows that.
route_mtu() {
    link=$(cat /sys/class/net/eth0/mtu)
    if leaves_whole "$1" "$link"; then echo "$link"; else largest "$link" leaves_whole "$1"; fi
}

# full_size INDEX ADDRESS: offloading can carry TCP past a small MTU, so ping is tried too, wherever a small one gets through.
full_size() {
    if retry 3 pings "$2" 100; then means=ping; else means=tcp; fi
    if [ $means = ping ] && ! retry 5 pings "$2" "$mtu"; then
        echo "mtu/$1 failed $mtu $(largest "$mtu" pings "$2")"
    else
        echo "$(report "mtu/$1" retry 5 fetches "$2" large) $mtu $means"
    fi
}

ask() {
    # Before any other ping, since the count of split packets is the whole pod's.
    [ -z "$PEERS" ] || mtu=$(route_mtu "${PEERS%% *}")
    index=0
    for peer in $PEERS; do
        { report "pods/$index" retry $patience fetches "$peer" small && full_size $index "$peer"; } &
        index=$((index + 1))
    done
    report service retry $patience fetches "$SERVICE" small &
    report dns retry $patience resolves &
    report api retry $patience reaches_api
    # Only now, since silence means nothing while the pod's network is still being set up.
    index=0
    for request; do
        echo "metadata/$index ok $(status 169.254.169.254 80 "$request")" &
        index=$((index + 1))
    done
    wait
}

reaches_all() { for peer; do retry $patience fetches "$peer" small || return; done; }
# Twice, since one request may be lost by chance.
reaches_none() { for peer in "$@" "$@"; do ! fetches "$peer" small || return; done; }

case $1 in
    serve)
        echo "$MARKER" > /tmp/small
        { yes | head -c 65536; echo "$MARKER"; } > /tmp/large
        echo "$MARKER"
        exec httpd -f -p 8080 -h /tmp
        ;;
    ask) shift; ask "$@" >> "$findings" ;;
    # A pod without a network would reach nothing either.
    denied) shift; retry $patience reaches_api && report policy retry $((patience * 2)) reaches_none "$@" > "$findings" ;;
    admitted) shift; report policy reaches_all "$@" > "$findings" ;;
    write) { echo "$MARKER" > "/claim/$MARKER" && sync; } 2> "$findings" ;;
    read) { grep -qx "$MARKER" "/claim/$MARKER" && rm "/claim/$MARKER"; } 2> "$findings" ;;
esac
