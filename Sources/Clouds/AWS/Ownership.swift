// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

/// Who manages a cluster's resources, as the tags of one of them say: of its own VPC, or else of the control plane's
/// security group.
struct Ownership {
    static let targetTag = "kopslite.io/target"
    /// The ``StoredFormat`` of all the cluster's tags.
    private static let formatTag = "kopslite.io/format"
    private static let storeTag = "kopslite.io/store"

    /// The ID or name of the resource; `nil` if nothing that counts exists yet.
    private let resource: String?
    private let tags: [String: String]
    private let cluster: String

    init(of cluster: String, among objects: [AWSSnapshot.Target.Object], firewall: String) {
        let networks = objects.compactMap { $0 as? VPC }.map { ($0.id, $0.tags) }
        let groups = objects.compactMap { $0 as? SecurityGroup }.filter { $0.name == firewall }.map { ($0.id, $0.tags) }
        let machines = objects.compactMap { $0 as? AutoscalingGroup }.map { ($0.name, Tags([:])) }
        let marked = networks.first { $1.values[Self.targetTag] == nil } ?? (networks + groups + machines).first
        (self.cluster, resource, tags) = (cluster, marked?.0, marked?.1.values ?? [:])
    }

    /// The tags that claim a cluster's resources.
    static func tags(target: AWSTarget, store: String?) -> [String: String] {
        [targetTag: target.name, storeTag: store.map(place)].compactMapValues(\.self)
    }

    /// Throws unless kopslite has created the resources, for a state store and with a target, where these are given.
    func check(store: String?, target: AWSTarget?) throws {
        guard let resource else { return }
        try StoredFormat.check(format: tags[Self.formatTag].flatMap { Int($0) }, of: resource)
        guard let owner = tags[Self.targetTag] else {
            throw Failure(
                .permanent,
                code: "aws-other-target",
                "\(resource) has the tag of \(cluster), but another tool has created it",
                hint: "manage that cluster with its own tool, and choose another name for this one"
            )
        }
        if let store = store.map(Self.place), let other = tags[Self.storeTag], other != store {
            throw Failure(
                .permanent,
                code: "aws-other-store",
                "the resources of \(cluster) belong to the cluster of that name in \(other)",
                hint:
                    "use that state store; if it is moved or lost, set the tag \(Self.storeTag) of \(resource) to \(store)"
            )
        }
        guard let target, owner != target.name else { return }
        throw Failure(
            .permanent,
            code: "aws-other-target",
            "the resources of \(cluster) are managed by the target \(owner)",
            hint:
                "use --target \(owner); to change that, set the tag \(Self.targetTag) of \(resource) to \(target.name)"
        )
    }

    /// A store's URL without its options, as short as a tag has to be.
    private static func place(_ store: String) -> String { String(store.prefix { $0 != "?" }.prefix(256)) }
}
