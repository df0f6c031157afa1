#!/usr/bin/env bash
# What `toolbox move-claim` runs as root on a machine: claim.sh STEP DIRECTORY PREFIX [ARGUMENT]
#
# A step may go on after its command was killed, so none of them writes into a claim's directory. Each attempt has a draft
# of its own beside it, whose name begins with PREFIX, and a directory is renamed before it is deleted.
set -euo pipefail
shopt -s nullglob
export LC_ALL=C
umask 077
unset TAR_OPTIONS
step=$1 directory=$2 argument=${4:-}
parent=$(dirname "$directory")
drafts=$parent/$3
# SELinux labels belong to the machine. ACLs travel as attributes, since --acls would translate their users by name.
attributes=(--numeric-owner --xattrs '--xattrs-include=*' --xattrs-exclude=security.selinux --warning=no-file-ignored)

fail() { echo "$*" >&2; exit 1; }
exists() { [ -e "$1" ] || [ -L "$1" ]; }
# The number of an inode is used again, so the time of its birth counts too.
identity() { stat --format '%i-%.9W' "$directory"; }
# usage OPTION PATH…: a draft may change meanwhile, which du takes for an error.
usage() { { du --summarize --total --one-file-system "$@" 2> /dev/null || true; } | tail -n 1 | cut -f 1; }

# The API does not know a pod that was deleted by force, but its container still has the directory mounted.
require_unused() {
    local real device root point table
    if [ ! -d "$directory" ] || [ -L "$directory" ]; then fail "$directory is not a directory"; fi
    real=$(realpath "$directory")
    while read -r point; do
        [[ $point != "$real"/* ]] || fail "$point is mounted inside the claim; unmount it first"
    done < <(findmnt --raw --noheadings --output TARGET)
    read -r device root point < <(findmnt --raw --noheadings --output MAJ:MIN,FSROOT,TARGET --target "$real" | tail -n 1) ||
        fail "findmnt does not say on which file system $real is"
    [ "$point" != "$real" ] || return 0
    root=${root%/}${real#"${point%/}"}
    table=$(grep --files-with-matches --no-messages --fixed-strings -e " $device $root " -e " $device $root/" /proc/[0-9]*/mountinfo || true)
    table=${table%%$'\n'*}
    [ -z "$table" ] || fail "$directory is still mounted for a pod or a program; wait a moment, or look for it in $table"
}

# What is compared. Sockets cannot be copied, and file systems differ in the precision of times and the sizes of directories.
listing() {
    find . -type d -printf '%p d %m %U %G %Ts\0' -o ! -type s -printf '%p %y %m %U %G %Ts %n %s %l\0' | sort --zero-terminated
    find . -type f -print0 | sort --zero-terminated | xargs --null --no-run-if-empty sha256sum --zero
    # tar reads no contents for /dev/null, and is the only program on every machine that lists extended attributes.
    tar --create --file /dev/null -vvv "${attributes[@]}" . | sed -n '/^  x: /p' | sort
}

clear_drafts() {
    local draft waste process
    for draft in "$drafts"*; do
        waste=$drafts$$-$RANDOM$RANDOM
        mv --no-target-directory "$draft" "$waste" || { exists "$draft" && exit 1; continue; }
        # The tar of a killed move would go on filling it.
        for process in /proc/[0-9]*; do
            if [ "$process/cwd" -ef "$waste" ] && grep --quiet --no-messages --line-regexp tar "$process/comm"; then
                kill "${process#/proc/}" || true
            fi
        done
        rm -rf --one-file-system "$waste" || { sleep 1; rm -rf --one-file-system "$waste"; }
    done
}

case $step in
    source)
        require_unused
        echo "identity=$(identity)"
        echo "bytes=$(usage --block-size=1 "$directory")"
        echo "files=$(usage --inodes "$directory")"
        ;;
    target)
        if exists "$directory"; then echo occupied=1; fi
        while [ ! -d "$parent" ]; do parent=$(dirname "$parent"); done
        read -r block blocks free inodes free_inodes < <(stat --file-system --format '%S %b %a %c %d' "$parent")
        old=("$drafts"*) bytes=0 files=0
        [ ${#old[@]} = 0 ] || bytes=$(usage --block-size=1 "${old[@]}") files=$(usage --inodes "${old[@]}")
        echo "bytes=$((block * free + bytes))"
        # Some file systems have no limit, and report none.
        [ "$inodes" = 0 ] || echo "files=$((free_inodes + files))"
        if [ -d /var/lib/kubelet ] && [ "$(stat --format %d /var/lib/kubelet/)" = "$(stat --format %d "$parent/")" ]; then
            echo "kubelet=$((block * blocks))"
        fi
        ;;
    clear)
        clear_drafts
        if exists "$directory"; then echo occupied=1; fi
        ;;
    send)
        cd "$directory"
        exec tar --create --file - --format posix --sparse "${attributes[@]}" .
        ;;
    receive)
        mkdir --parents "$parent"
        mkdir "$drafts$argument"
        cd "$drafts$argument"
        # tar only warns of an attribute that it cannot set.
        if ! said=$(tar --extract --file - --same-owner --same-permissions --delay-directory-restore --warning=no-timestamp \
            "${attributes[@]}" 2>&1 | sed -n 1,5p) || [ -n "$said" ]; then
            fail "${said:-tar was stopped}"
        fi
        sync --file-system .
        ;;
    received) echo "bytes=$(usage --block-size=1 "$drafts$argument")" ;;
    digest)
        if [ -n "$argument" ]; then cd "$drafts$argument"; else require_unused; cd "$directory"; fi
        digest=$(listing | sha256sum)
        echo "digest=${digest%% *}"
        ;;
    place)
        ! exists "$directory" || fail "$directory exists already"
        mv --no-target-directory "$drafts$argument" "$directory"
        sync --file-system "$directory"
        ;;
    remove)
        if exists "$directory"; then
            require_unused
            [ "$(identity)" = "$argument" ] || fail "it is not the directory that was copied"
            mv --no-target-directory "$directory" "$drafts$$-former"
        fi
        clear_drafts
        ;;
    *) fail "there is no step $step" ;;
esac
