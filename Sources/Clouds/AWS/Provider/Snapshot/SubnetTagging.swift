// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import Convergence
import Core

/// kops' tags on the existing subnets that a cluster uses, by which the load balancers of Services find them.
///
/// No value of somebody else's is replaced. A further tag lists those that kopslite has added, so that they are removed
/// with the last cluster that needs them.
struct SubnetTagging {
    /// What changes on one subnet.
    struct Edit {
        let subnet: String
        var added: [String: String] = [:]
        var removed: [String] = []

        var entry: PlanEntry {
            let changes = added.sorted(by: <).map { Change("+", "\($0)=\($1)") } + removed.map { Change("-", $0) }
            return PlanEntry(.modify, SubnetTagging.kind, subnet, changes: changes)
        }
    }

    static let kind = "subnet-tags"
    private static let markPrefix = "kopslite.io/tags-of/"
    private static let ownershipPrefix = "kubernetes.io/cluster/"

    private let account: AWSAccount
    private(set) var edits: [Edit]
    /// About the tags that the operator has to set.
    private(set) var warnings: [String] = []

    private var mark: String { Self.markPrefix + account.names.cluster }

    /// Removes the cluster's tags from all subnets but some.
    init(removingFrom found: AWSSnapshot, except kept: [String] = []) {
        account = found.account
        edits = []
        for subnet in found.tagged where subnet.kind == Subnet.kind && !kept.contains(subnet.id) {
            let tags = subnet.found.tags
            guard let listed = tags[mark]?.split(separator: " ").map(String.init) else { continue }
            let own = account.names.ownershipTag
            let isNeeded = tags.keys.contains { $0.hasPrefix(Self.ownershipPrefix) && $0 != own }
            let removed = listed.filter { $0 == own || !isNeeded && Subnet.sharedKeys.contains($0) }
            edits.append(Edit(subnet: subnet.id, removed: removed.filter { tags[$0] != nil } + [mark]))
        }
    }

    /// The changes of an update; a template leaves existing subnets alone, as kops' does.
    init(for cluster: Cluster, beside found: AWSSnapshot) async throws {
        let spec = cluster.spec
        let isDisabled = spec.cloudSettings.flag("DisableSubnetTags") == true
        self.init(removingFrom: found, except: isDisabled ? [] : spec.subnets.compactMap(\.id))
        guard cluster.hasKopsConventions, !isDisabled, let vpc = spec.networkID,
            spec.subnets.contains(where: { $0.id != nil })
        else { return }
        let listed = try await account.client.list("subnetSet", .ec2, "DescribeSubnets", .ec2Filters(["vpc-id": [vpc]]))
        let adds = cluster.tagsExistingSubnets && found.cloud.target.feature == nil
        var left: [String: [String]] = [:]
        var claimed: [String] = []
        for id in Set(spec.subnets.compactMap(\.id)).sorted() {
            guard let tags = listed.first(where: { $0["subnetId"] == id })?.tags else { continue }
            var wanted = [account.names.ownershipTag: "shared"]
            for subnet in spec.subnets where subnet.id == id {
                wanted.merge(Subnet.roleTags(of: subnet, in: cluster)) { first, _ in first }
                if adds, wanted[Subnet.typeTag] == nil { wanted[Subnet.typeTag] = subnet.type.rawValue }
            }
            let missing = wanted.filter { tags[$0.key] == nil }
            guard !missing.isEmpty else { continue }
            let edit = Edit(subnet: id, added: missing.merging([mark: list(adding: missing, to: tags)]) { $1 })
            if adds, try await isAllowed(edit) {
                edits.append(edit)
                if !tags.keys.contains(where: { $0.hasPrefix(Self.ownershipPrefix) }) { claimed.append(id) }
            } else {
                left[Self.arguments(missing), default: []].append(id)
            }
        }
        warnings = left.sorted { $0.key < $1.key }.map { tags, ids in
            Self.warning(adds ? "the caller may not tag them" : "existing subnets are not tagged", ids, tags)
        }
        guard !claimed.isEmpty else { return }
        warnings.append(
            "spec.subnets: this is the first cluster to tag \(claimed.joined(separator: ", ")), so other clusters there"
                + " get no more load balancers in them; give those their own tag \(Self.ownershipPrefix)NAME=shared,"
                + " or set spec.DisableSubnetTags"
        )
    }

    /// Makes an edit, and returns why it was refused, if it was.
    func apply(_ edit: Edit) async throws -> String? {
        do {
            // The mark is set and removed in the same call as the tags that it lists.
            let old = Tags(edit.removed.reduce(into: [:]) { $0[$1] = "" })
            try await account.retag(edit.subnet, from: old, to: Tags(edit.added))
            return nil
        } catch let failure as Failure where failure.kind == .permanent {
            guard edit.removed.isEmpty else {
                return "the tags \(edit.removed.joined(separator: ", ")) of \(edit.subnet): \(failure.message)"
            }
            return Self.warning(failure.message, [edit.subnet], Self.arguments(edit.added.filter { $0.key != mark }))
        }
    }

    /// The keys that kopslite has added, for this cluster or for another one, which may be deleted first.
    private func list(adding missing: [String: String], to tags: [String: String]) -> String {
        let earlier = tags.filter { $0.key.hasPrefix(Self.markPrefix) }.values.flatMap { $0.split(separator: " ") }
        let own = Set(Subnet.sharedKeys + [account.names.ownershipTag])
        return own.intersection(earlier.map(String.init) + missing.keys).sorted().joined(separator: " ")
    }

    /// Otherwise every plan would have this change again.
    private func isAllowed(_ edit: Edit) async throws -> Bool {
        do {
            let call: JSONValue = [
                "ResourceId": [.string(edit.subnet)], "Tag": Tags(edit.added).list(), "DryRun": true,
            ]
            try await account.ec2("CreateTags", call)
            return true
        } catch let failure as Failure where failure.kind == .permanent {
            return failure.code == Failure.awsDryRun
        }
    }

    private static func arguments(_ tags: [String: String]) -> String {
        tags.map { "Key=\($0.key),Value=\($0.value)" }.sorted().joined(separator: " ")
    }

    private static func warning(_ reason: String, _ subnets: [String], _ tags: String) -> String {
        "spec.subnets: \(reason); for the load balancers of Services to find them, run:"
            + " aws ec2 create-tags --resources \(subnets.joined(separator: " ")) --tags \(tags)"
    }
}

extension Subnet {
    /// The tags that all clusters in a subnet share.
    fileprivate static let sharedKeys = ["kubernetes.io/role/elb", "kubernetes.io/role/internal-elb", typeTag]

    /// By these, controllers choose the subnets for the load balancers of Services.
    ///
    /// Without private subnets, kops lets the public ones have the internal load balancers too.
    static func roleTags(of subnet: SubnetSpec, in cluster: Cluster) -> [String: String] {
        let takesBoth = cluster.hasKopsConventions && !cluster.spec.subnets.contains { $0.type == .private }
        var tags: [String: String] = [:]
        if subnet.type != .private { tags["kubernetes.io/role/elb"] = "1" }
        if subnet.type == .private || takesBoth { tags["kubernetes.io/role/internal-elb"] = "1" }
        return tags
    }
}
