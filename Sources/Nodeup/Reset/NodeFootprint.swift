// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import SystemPackage

/// What comes to be on a node without a task: the work of kubelet, protokube, the runtime and pods.
enum NodeFootprint {
    /// Directories that belong to the node as a whole, if they were empty before it joined.
    static let directories: [FilePath] =
        runtimeDirectories + [
            "/etc/cni/net.d", "/etc/kubernetes", "/mnt/kopslite", "/usr/libexec/kubernetes", "/usr/local/lib/kopslite",
            "/var/lib/cni", "/var/lib/dockershim", "/var/lib/kubelet", "/var/log/containers", "/var/log/kubernetes",
            "/var/log/pods",
        ]

    /// Those that stay as long as the container runtime does.
    static let runtimeDirectories: [FilePath] = [
        "/etc/containerd", "/etc/docker", "/opt/containerd", "/run/containerd", "/run/docker", "/var/lib/containerd",
        "/var/lib/docker",
    ]
    static let dockerKey: FilePath = "/etc/docker/key.json"
    static let runtimeUnits = ["docker.socket", "docker.service", "containerd.service"]

    /// The names of the units and blocks in `/etc/hosts` of etcd's members.
    static let etcdNames = EtcdClusterConfig.names.map { "etcd-\($0)" }
    /// The user and the groups that protokube and the runtime's package add.
    static let accounts = ["etcd", "docker"]

    /// Whether a name in a member's directory is etcd's or protokube's; the administrator may have added others.
    static func isEtcdData(_ name: ByteString) -> Bool {
        ["data", "data.damaged", "data.replaced", "data.unfinished", "identity.json", "settings.json"].contains(name)
            || name.hasSuffix(".scratch")
    }

    /// The agents' own state; lists of tasks and the local cloud use the same directory.
    static let state =
        [
            "addons", "assets", "converged", "endpoints.json", "filesystems", "formatting", "holds", "images",
            "inputs.json", "journal.jsonl",
            "kubeadm", "manifests", "nodeup-status.json", "protokube-status.json", "recovery", "standby-ended",
        ].map { FilePath("/var/lib/kopslite").appending($0 as String) } + [
            "/var/lib/kopslite-gossip", "/var/lib/private/kopslite-gossip", UndoRecord.path, UndoRecord.copies,
            Fallback.path, NodePaths.spareCertificate, PendingReboot.ordered, PendingReboot.triedKernel,
            ServedLog.directory, MachineGateSite.path, NodeupUpgrade.state, NodePaths.workingManifests,
            NodePaths.failedManifests, WarmStart.marker, NodePaths.apiOutage, SettingsCheck.memory,
            "/var/lib/kopslite/failed-tasks.json", RenewalKey.path,
        ]

    static let controlPlaneFiles: [FilePath] =
        ["/var/lib/systemd/timers/stamp-nodeup-renew.timer"]
        + etcdNames.map { FilePath("/etc/systemd/system/\($0).service") }
}
