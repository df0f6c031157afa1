// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeOS
import Platform
import SystemPackage

/// Attaches the volumes of this machine's instance group, and announces them as other clouds do.
///
/// The announcement stays, so that etcd starts after a reboot even if the cloud does not answer.
struct AttachmentStep: Step {
    let cloud: any VolumeAttaching
    let boot: BootConfig
    let etcdClusters: [String]
    let node: any NodeWriter

    let name = "attachment"
    let activity = "attaching etcd's volumes"
    let patience: Duration = .seconds(600)
    let cadence: Duration = .seconds(300)
    let isEssential = false

    func poll(after failure: Failure) -> Duration? { failure.kind == .waiting ? .seconds(5) : nil }

    func converge(_ observer: any StepObserver) async throws {
        let found = try await cloud.volumes()
        var volumes: [AnnouncedVolume] = []
        for etcd in etcdClusters {
            let label = EtcdClusterConfig.volumeLabel(of: etcd)
            let own = found.filter { $0.announced.labels[label] != nil }
            guard own.count == 1 else {
                throw Failure(
                    own.isEmpty ? .waiting : .permanent,
                    code: own.isEmpty ? "volume-not-found" : "volume-ambiguous",
                    "\(own.count) volumes of instance group \(boot.instanceGroup) have the tag \(label)"
                        + (own.isEmpty ? "" : ": \(own.map(Self.use).sorted().joined(separator: ", "))"),
                    hint: own.isEmpty
                        ? "run kopslite update cluster \(boot.clusterName) --yes"
                        : "remove all the cluster's tags from the volume without etcd's data"
                )
            }

            volumes.append(try await attach(own[0]))
        }
        let (bytes, path) = (
            [UInt8](try JSONEncoder.sorted(pretty: true).encode(VolumeAnnouncement(volumes: volumes))),
            FilePath(VolumeAnnouncement.path)
        )
        guard try await node.readIfPresent(path) != bytes else { return }
        try await node.write(bytes, to: path, attributes: FileAttributes(mode: 0o644))
    }

    private static func use(of volume: CloudVolume) -> String {
        "\(volume.id) (\(volume.holder.map { "attached to \($0)" } ?? "not attached"))"
    }

    /// A volume is never taken from another machine, which may still be writing to it.
    private func attach(_ volume: CloudVolume) async throws -> AnnouncedVolume {
        if let holder = volume.holder, holder != boot.instance {
            throw Failure(
                .waiting,
                code: "volume-in-use",
                "volume \(volume.id) is still attached to \(holder)",
                hint: "terminate that instance, if it is not shutting down already"
            )
        }
        if volume.holder == nil { try await cloud.attach(volume) }
        return volume.announced
    }
}
