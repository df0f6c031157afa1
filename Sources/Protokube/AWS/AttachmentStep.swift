// SPDX-License-Identifier: Apache-2.0
import CloudClients
import ClusterAPI
import Core
import FoundationEssentials
import NodeOS
import SystemPackage

/// Attaches the EBS volumes of this machine's instance group, and announces them as other clouds do.
///
/// The announcement stays, so that etcd starts after a reboot even if EC2 does not answer.
struct AttachmentStep: Step {
    let client: AWSClient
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
        let filter = ["tag:\(AWSNames.groupTag)": [boot.instanceGroup]]
        let found = try await client.tagged(boot.clusterName, "volumeSet", "DescribeVolumes", where: filter)
        var volumes: [AnnouncedVolume] = []
        for etcd in etcdClusters {
            let label = EtcdClusterConfig.volumeLabel(of: etcd)
            // EC2 has filtered by group already, but a mistake there would attach another member's data.
            let own = found.filter { $0.tags[label] != nil && $0.tags[AWSNames.groupTag] == boot.instanceGroup }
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
            // The names that kops uses; Linux ignores them for NVMe.
            volumes.append(try await attach(own[0], as: AWSNames.device(ofEtcd: etcd)))
        }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let (bytes, path) = (
            [UInt8](try encoder.encode(VolumeAnnouncement(volumes: volumes))), FilePath(VolumeAnnouncement.path)
        )
        guard (try? await node.read(path)) != bytes else { return }
        try await node.write(bytes, to: path, attributes: FileAttributes(mode: 0o644))
    }

    private static func use(of volume: AWSAnswer) -> String {
        let holder = volume.list("attachmentSet").first?["instanceId"]
        return "\(volume["volumeId"]) (\(holder.map { "attached to \($0)" } ?? "not attached"))"
    }

    /// A volume is never taken from another machine, which may still be writing to it.
    private func attach(_ volume: AWSAnswer, as device: String) async throws -> AnnouncedVolume {
        let id = volume["volumeId"]
        let holder = volume.list("attachmentSet").first { $0["status"] != "detached" }?["instanceId"]
        if holder == nil {
            let parameters: JSONValue = [
                "VolumeId": .string(id), "InstanceId": .string(boot.instance), "Device": .string(device),
            ]
            try await client.call(.ec2, "AttachVolume", parameters)
        } else if let holder, holder != boot.instance {
            throw Failure(
                .waiting,
                code: "volume-in-use",
                "volume \(id) is still attached to \(holder)",
                hint: "terminate that instance, if it is not shutting down already"
            )
        }
        let name = volume.tags[AWSNames(boot.clusterName).identityTag] ?? volume.tags["Name"] ?? id
        var announced = AnnouncedVolume(name: name, serial: id, exclusive: true, labels: volume.tags)
        // A copy of a volume has data too, but no snapshot.
        announced.fromSnapshot = !volume["snapshotId"].isEmpty || !volume["sourceVolumeId"].isEmpty
        return announced
    }
}
