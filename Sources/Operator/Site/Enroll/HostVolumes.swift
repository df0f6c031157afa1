// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import SystemPackage

/// The disks or directories for the etcd members of a bare-metal machine.
struct HostVolumes {
    let cluster: ResolvedCluster
    let group: InstanceGroup
    /// The operator's choice, by etcd cluster.
    let paths: [String: String]

    /// etcd's sandbox hides these, its user cannot enter them, or they do not last.
    private static let unsuitable: [FilePath] = [
        "/dev/shm", "/etc", "/home", "/mnt/kopslite", "/proc", "/root", "/run", "/sys", "/tmp", "/var/lib/containerd",
        "/var/lib/docker", "/var/lib/kopslite", "/var/lib/kubelet", "/var/log", "/var/run", "/var/tmp",
    ]

    /// One volume for every possible etcd cluster, so that `events` can be declared later; none for a worker.
    func all() throws -> [AnnouncedVolume] {
        let names = group.spec.role.role == .controlPlane ? EtcdClusterConfig.names : []
        if let unknown = Set(paths.keys).subtracting(names).min() {
            throw CommandFailure(
                "--etcd-volume: machines of \(group.metadata.name) run no etcd \"\(unknown)\"",
                remedy: "control planes run main and events"
            )
        }
        let places = try names.map(place)
        if places.count == 2, places[0].starts(with: places[1]) || places[1].starts(with: places[0]) {
            throw CommandFailure(
                "--etcd-volume: main and events cannot share \(places[0])",
                remedy: "give each its own"
            )
        }
        return zip(names, places).map(volume)
    }

    /// The name of the group's member of an etcd cluster.
    func member(of etcdCluster: String) -> String? {
        let etcd = cluster.cluster.spec.etcdClusters.first { $0.name == etcdCluster } ?? cluster.etcd
        return etcd.etcdMembers.first { $0.instanceGroup == group.metadata.name }?.name
    }

    private func volume(of etcdCluster: String, at place: FilePath) -> AnnouncedVolume {
        let member = member(of: etcdCluster) ?? ""
        let labels = [
            EtcdClusterConfig.volumeLabel(of: etcdCluster): "\(member)/\(member)", "KubernetesCluster": cluster.name,
        ]
        var volume = AnnouncedVolume(name: "\(member).etcd-\(etcdCluster)", exclusive: true, labels: labels)
        if place.starts(with: "/dev") { volume.device = place.string } else { volume.directory = place.string }
        return volume
    }

    private func place(of etcdCluster: String) throws -> FilePath {
        let text = paths[etcdCluster] ?? "/var/lib/etcd-\(etcdCluster)"
        let path = FilePath(text).lexicallyNormalized()
        // The path becomes part of a unit.
        let isPlain = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "/._-:".contains($0)) }
        guard isPlain, text.count <= 255, path.isAbsolute,
            !Self.unsuitable.contains(where: { path.starts(with: $0) || $0.starts(with: path) })
        else {
            throw CommandFailure(
                "--etcd-volume: etcd cannot keep its data in \"\(text)\"",
                remedy: "use a blank disk below /dev/disk/by-id, or a directory such as /srv/etcd-\(etcdCluster)"
            )
        }
        return path
    }
}
