// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The disk of an etcd member, which protokube attaches.
struct EBSVolume: AWSObject, Tagged {
    static let kind = "volume"
    /// The tag with the key that the spec has chosen, since EC2 reports the account's default key just like it.
    static let keyTag = "kopslite.io/kms-key"

    let name: String
    let zone: String
    /// In GiB.
    let size: Int
    let settings: EBSSettings
    var tags: Tags
    var id = ""

    var attributes: [String: AttributeValue] {
        let type = [settings.type, settings.iops.map { "\($0) IOPS" }, settings.throughput.map { "\($0) MiB/s" }]
        return [
            "zone": .text(zone), "size": .text("\(size) GiB"), "tags": tags.attribute,
            "type": .text(type.compactMap(\.self).joined(separator: ", ")),
            "encrypted": .text("\(settings.isEncrypted)"),
        ]
    }

    /// What can be changed, as calls and CloudFormation take it.
    private var capacity: JSONValue {
        var capacity: JSONValue = ["Size": .int(size), "VolumeType": .string(settings.type)]
        capacity["Iops"] = settings.iops.map(JSONValue.int)
        capacity["Throughput"] = settings.throughput.map(JSONValue.int)
        return capacity
    }

    /// Everything but the tags.
    var properties: JSONValue {
        var properties = capacity
        properties["AvailabilityZone"] = .string(zone)
        properties["Encrypted"] = .bool(settings.isEncrypted)
        properties["KmsKeyId"] = settings.key.map(JSONValue.string)
        return properties
    }

    /// The machines' own disks, and those of workloads, carry the cluster's tags too.
    static func isForEtcd(_ tags: [String: String], _ names: AWSNames) -> Bool {
        (EtcdClusterConfig.names.map(EtcdClusterConfig.volumeLabel) + [names.identityTag]).contains { tags[$0] != nil }
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        let listed = try await account.tagged(kind, "volumeSet", "DescribeVolumes", id: "volumeId") {
            !$0["status"].hasPrefix("delet")
        }
        return listed.map { name, id, found in
            let settings = EBSSettings(
                type: found["volumeType"],
                iops: Int(found["iops"]),
                throughput: Int(found["throughput"]),
                isEncrypted: found["encrypted"] == "true",
                key: found.tags[keyTag]
            )
            let (zone, size) = (found["availabilityZone"], Int(found["size"]) ?? 0)
            return Self(name: name, zone: zone, size: size, settings: settings, tags: Tags(found.tags), id: id)
        }
    }

    func check(against found: Self) throws {
        try refuseChange(of: "the zone of an etcd member", from: found.zone, to: zone)
        let (old, new) = (found.settings, settings)
        try refuseChange(
            of: "encryptedVolume in spec.etcdClusters",
            from: "\(old.isEncrypted)",
            to: "\(new.isEncrypted)"
        )
        try refuseChange(of: "kmsKeyId in spec.etcdClusters", from: old.key ?? "none", to: new.key ?? "none")
        guard size < found.size else { return }
        try refuseChange(
            of: "volumeSize in spec.etcdClusters",
            from: "\(found.size)",
            to: "\(size)",
            hint: "a volume cannot shrink, so set it to \(found.size)"
        )
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        guard let found else {
            try await account.create("volume", "CreateVolume", properties, tags: tags)
            return
        }
        try await account.retag(found.id, from: found.tags, to: tags)
        guard !changed.isDisjoint(with: ["size", "type"]) else { return }
        var parameters = capacity
        parameters["VolumeId"] = .string(found.id)
        try await account.ec2("ModifyVolume", parameters)
    }

    /// EBS asks for the key only after the call has succeeded, and deletes the volume if it is refused.
    static func explaining(_ failure: Failure) -> Failure {
        guard failure.code == "did-not-converge", failure.message.hasPrefix(kind),
            failure.message.contains("found nothing")
        else { return failure }
        let actions = OperatorPolicy.keyActions.joined(separator: ", ")
        return Failure(
            .permanent,
            code: "volume-vanished",
            "\(failure.message.prefix { $0 != " " }) has disappeared after its creation, as an encrypted one does if the caller may not use its key in KMS",
            hint:
                "check that the key, or the account's default key for EBS, is enabled, and allow the caller \(actions); for the statement, run kopslite toolbox policy"
        )
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteVolume", ["VolumeId": .string(id)])
    }
}
