#!/bin/sh
# Replaces nodeup, and puts the former one back unless the new one confirms within ten minutes that it works.
#   upgrade-nodeup start DIGEST...   checks the one of these that nodeup has downloaded, and starts the guard
#   upgrade-nodeup guard             does the rest, as a unit that also runs after a reboot
set -eu
program=/usr/local/bin/nodeup
candidate=/usr/local/bin/.nodeup.next
# The new nodeup confirms by removing this file, and asks for the way back by creating $state/rejected.
previous=/usr/local/bin/.nodeup.previous
state=/var/lib/kopslite/upgrade
lock=/run/kopslite/nodeup.lock
unit=nodeup-upgrade.service

digest_of() { sha256sum "$1" | cut -d ' ' -f 1; }

refuse() {
    rm -f "$candidate"
    echo "$*" >&2
    exit 1
}

start() {
    # A package owns any other copy.
    if [ ! -f "$program" ] || [ -L "$program" ]; then exit 0; fi
    installed=$(digest_of "$program")
    wanted=
    for digest; do
        [ "$digest" != "$installed" ] || exit 0
        if [ -f "/var/lib/kopslite/assets/$digest" ]; then wanted=$digest; fi
    done
    [ -n "$wanted" ] || refuse "the new nodeup has not been downloaded"
    if [ -n "$(find "$state/failed" -mmin -60 2> /dev/null)" ] && [ "$(cat "$state/failed")" = "$wanted" ]; then
        refuse "the new nodeup has not worked on this machine, and is tried again after an hour"
    fi
    install -m 0755 "/var/lib/kopslite/assets/$wanted" "$candidate.part"
    mkdir -p "$state"
    rm -f "$state/failed" "$state/rejected"
    status=0
    timeout 100 "$candidate.part" plan --output json > "$state/plan" 2> "$state/errors" || status=$?
    if [ "$(digest_of "$candidate.part")" != "$wanted" ] || [ $status -gt 2 ] || ! grep -q '"digest"' "$state/plan"; then
        rm -f "$candidate.part" "$state/plan"
        errors=$(tail -n 3 "$state/errors" | tr '\n' ' ')
        refuse "the new nodeup makes no plan, and exits with $status${errors:+: $errors}"
    fi
    rm -f "$state/plan" "$state/errors"
    cat "$0" > "$state/guard.part"
    mv "$state/guard.part" "$state/guard"
    cat > "/etc/systemd/system/$unit" << UNIT
[Unit]
Description=Put the former nodeup back unless the new one works

[Service]
ExecStart=/bin/sh $state/guard guard

[Install]
WantedBy=multi-user.target
UNIT
    systemctl enable --quiet $unit
    sync "$candidate.part" "$state/guard" "/etc/systemd/system/$unit" /etc/systemd/system/multi-user.target.wants
    mv "$candidate.part" "$candidate"
    systemctl restart --no-block $unit
}

restart_nodeup() {
    for service in monitor network discovery; do systemctl try-restart --no-block "nodeup-$service.service" || true; done
    systemctl restart --no-block nodeup.service
}

guard() {
    mkdir -p "${lock%/*}"
    if [ -e "$candidate" ]; then
        # The run that has asked for this has to end first.
        (
            flock 9
            [ -e "$previous" ] || ln "$program" "$previous"
            mv "$candidate" "$program"
        ) 9>> "$lock"
        restart_nodeup
    fi
    waited=0
    while [ -e "$previous" ] && [ ! -e "$state/rejected" ] && [ $waited -lt 600 ]; do
        sleep 1
        waited=$((waited + 1))
    done
    if [ -e "$previous" ]; then
        flock --wait 60 "$lock" true || true
        failed=$(digest_of "$program")
        if mv "$previous" "$program"; then
            echo "$failed" > "$state/failed"
            restart_nodeup
        fi
    fi
    systemctl disable --quiet $unit
    rm -f "/etc/systemd/system/$unit" "$state/guard"
}

case ${1:-} in
    start) shift && start "$@" ;;
    guard) guard ;;
    *) refuse "usage: upgrade-nodeup start DIGEST... | guard" ;;
esac
