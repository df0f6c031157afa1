// SPDX-License-Identifier: Apache-2.0

/// The programs of the cloud, written to files so that no command line is assembled from strings.
enum LocalScripts {
    /// Runs a machine on the host: `run DIRECTORY CONTROL-GROUP… -- ARGUMENT…`, with arguments for systemd-nspawn.
    ///
    /// All output goes to `console.log` in the directory. At the end the exit status is written to `ended` there, which
    /// distinguishes a machine that failed to start from one that is still starting.
    static let run = """
        #!/bin/sh
        # Written by kopslite's local cloud at each start of the machine.
        # run DIRECTORY CONTROL-GROUP... -- ARGUMENT...: runs systemd-nspawn in these groups, again after a reboot.
        set -eu
        directory=$1
        shift
        exec </dev/null >>"$directory/console.log" 2>&1
        trap 'echo $? >"$directory/ended"' EXIT
        groups=
        while [ "$1" != -- ]; do
            # With systemd, these are the control groups of this scope, in those hierarchies that have it.
            [ ! -d "$1" ] || groups="$groups $1"
            shift
        done
        shift

        enter() { for group in $groups; do echo 0 >"$group/cgroup.procs"; done; }
        enter
        # In version 2, a group with processes of its own cannot pass controllers on to subgroups.
        for group in $groups; do
            [ -e "$group/cgroup.controllers" ] || continue
            mkdir -p "$group/launcher"
            echo 0 >"$group/launcher/cgroup.procs"
        done

        # A boot leaves its subgroups behind, and in version 2 the controllers that it has passed on to them.
        reset() {
            for group in $groups; do
                find "$group" -mindepth 1 -depth -type d ! -path "$group/launcher" -delete || return
                [ -e "$group/cgroup.subtree_control" ] || continue
                for controller in $(cat "$group/cgroup.subtree_control"); do
                    echo "-$controller" >"$group/cgroup.subtree_control" || return
                done
            done
        }

        export SYSTEMD_NSPAWN_API_VFS_WRITABLE=1 SYSTEMD_NSPAWN_USE_CGNS=1
        machine= stopping=
        trap 'stopping=yes; [ -z "$machine" ] || kill -TERM "$machine" || :' TERM
        while [ -z "$stopping" ]; do
            (enter; exec systemd-nspawn "$@") &
            machine=$!
            status=0
            # A signal interrupts the wait.
            while wait "$machine" && status=0 || status=$?; kill -0 "$machine" 2>/dev/null; do :; done
            # systemd-nspawn returns 133 to request a reboot.
            [ "$status" -eq 133 ] || break
            # A group is busy until its last process has gone.
            attempts=0
            until reset; do
                attempts=$((attempts + 1))
                [ "$attempts" -lt 30 ] || exit 1
                sleep 1
            done
        done
        exit "$status"

        """

    /// Sets up a machine from the inside, before anything else starts.
    static let prepare = """
        #!/bin/sh
        # Written by kopslite's local cloud. Does what the hypervisor and network of another cloud would do.
        set -eu
        . /etc/kopslite/local.env

        # The container runtime and kubelet create control groups, but systemd-nspawn mounts some hierarchies read-only.
        while read -r _ path type _; do
            case $type in cgroup | cgroup2) mount -o remount,bind,rw "$path" ;; esac
        done </proc/mounts

        # These are the host's. Where the kernel can, a filter also keeps privileged pods from them.
        for setting in /proc/sys/kernel/*bpf*; do
            [ ! -e "$setting" ] || mount -o bind,ro "$setting" "$setting"
        done

        # All machines share the kernel's loop devices, and there is no udevd to create their nodes.
        number=0
        while [ "$number" -lt "$LOOP_DEVICES" ]; do
            [ -e "/dev/loop$number" ] || mknod -m 660 "/dev/loop$number" b 7 "$number"
            number=$((number + 1))
        done

        ip link set host0 up
        ip address replace "$ADDRESS" dev host0
        ip route replace default via "$GATEWAY"

        """

    /// Runs ``prepare`` at each boot.
    static let unit = """
        [Unit]
        Description=Network and devices of a local machine
        DefaultDependencies=no
        Conflicts=shutdown.target
        Wants=network-pre.target
        Before=cloud-init-local.service network-pre.target sysinit.target shutdown.target

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart=/usr/local/sbin/kopslite-local

        [Install]
        WantedBy=sysinit.target

        """
}
