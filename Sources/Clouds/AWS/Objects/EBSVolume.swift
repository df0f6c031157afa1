// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import ClusterAPI
import Core

/// The disk of an etcd member, which protokube attaches.
struct EBSVolume: AWSObject {
    static let kind = "volume"

    let name: String
    let zone: String
    /// In GiB.
    let size: Int
    let tags: Tags
    var id = ""

    var attributes: [String: AttributeValue] {
        ["zone": .text(zone), "size": .text("\(size) GiB"), "tags": tags.attribute]
    }

    /// The machines' own disks, and those of workloads, carry the cluster's tag too.
    static func all(in account: AWSAccount) async throws -> [Self] {
        let labels = EtcdClusterConfig.names.map(EtcdClusterConfig.volumeLabel)
        return try await account.tagged(kind, "volumeSet", "DescribeVolumes", id: "volumeId").compactMap {
            name,
            id,
            found in
            guard labels.contains(where: { found.tags[$0] != nil }), !found["status"].hasPrefix("delet") else {
                return nil
            }
            let size = Int(found["size"]) ?? 0
            return Self(name: name, zone: found["availabilityZone"], size: size, tags: Tags(found.tags), id: id)
        }
    }

    func check(against found: Self) throws {
        try refuseChange(of: "the zone of an etcd member", from: found.zone, to: zone)
        guard size < found.size else { return }
        try refuseChange(of: "volumeSize in spec.etcdClusters", from: "\(found.size)", to: "\(size)")
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        guard let found else {
            let parameters: JSONValue = [
                "AvailabilityZone": .string(zone), "Size": .int(size), "VolumeType": "gp3", "Encrypted": true,
            ]
            try await account.create("volume", "CreateVolume", parameters, tags: tags)
            return
        }
        try await account.retag(found.id, from: found.tags, to: tags)
        if changed.contains("size") {
            try await account.ec2("ModifyVolume", ["VolumeId": .string(found.id), "Size": .int(size)])
        }
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteVolume", ["VolumeId": .string(id)])
    }
}
