// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

extension AWSSnapshot {
    /// Refuses to choose between resources that claim one name, and says which of them is in use.
    func refuseDuplicates(including isRefused: (TaggedResource) -> Bool = { _ in true }) async throws {
        let claims = Dictionary(grouping: tagged.filter { $0.identity != nil }) {
            "\($0.kind)/\($0.identity ?? "")"
        }
        let refused = claims.filter { $1.count > 1 && $1.contains(where: isRefused) }
        guard let (name, rivals) = refused.min(by: { $0.key < $1.key }) else { return }
        var uses: [String] = []
        for rival in rivals {
            let users = await users(of: rival)
            uses.append(
                "\(rival.id) is " + (users.isEmpty ? "not in use" : "in use by \(users.joined(separator: ", "))")
            )
        }
        throw Failure(
            .permanent,
            code: "aws-unexpected-object",
            "\(rivals.count) resources have the tags of \(name): \(uses.joined(separator: ", and "))",
            hint: "keep the cluster's own; delete each other one, or remove its tags that name \(account.names.cluster)"
        )
    }

    /// Refuses to create what may be there already: a resource without the identity tag that somebody has renamed.
    func refuseDoubling(of declared: [Target.Object], namedIDs: Set<String>) throws {
        let existing = Set(objects.map { $0.reference })
        let unknown = tagged.filter { resource in
            resource.identity == nil && !namedIDs.contains(resource.id) && account.names.owns(resource.found.tags)
                && account.names.isMarkedAsOwned(resource.found.tags)
                && ![EBSVolume.kind, SecurityGroup.kind].contains(resource.kind)
        }
        for missing in declared.map({ $0.reference }) where !existing.contains(missing) {
            guard let other = unknown.first(where: { $0.kind == missing.kind }) else { continue }
            throw Failure(
                .permanent,
                code: "aws-unexpected-object",
                "\(missing) is missing, but \(other.text) has the cluster's tags and may be that under another name",
                hint: "if it is, set its tag Name to \(missing.name); if not, remove its tag \(AWSNames.clusterTag)"
            )
        }
    }

    /// What lacks the identity tag in a cluster whose resources have it, and so was tagged by somebody else.
    var lookalikes: Set<String> {
        let untagged = tagged.filter { $0.identity != nil && $0.found.tags[account.names.identityTag] == nil }
        guard untagged.count < tagged.count(where: { $0.identity != nil }) else { return [] }
        return Set(untagged.filter { $0.kind != SecurityGroup.kind }.map { "\($0.kind)/\($0.identity ?? "")" })
    }

    /// The security groups that others have marked as owned by the cluster.
    var controllersFirewalls: [TaggedResource] {
        tagged.filter {
            $0.kind == SecurityGroup.kind && $0.identity == nil && account.names.isMarkedAsOwned($0.found.tags)
        }
    }

    private func users(of resource: TaggedResource) async -> [String] {
        let name = "\(resource.kind)/\(await account.name(of: resource.id))"
        let referring = objects.filter { $0.references.contains { $0.description == name } }.map { "\($0.reference)" }
        let networks = objects.compactMap { $0 as? VPC }.filter { $0.dhcpOptionsID == resource.id }.map(\.id)
        return Array((resource.holders + networks + referring.sorted()).prefix(3))
    }
}

extension JSONValue {
    /// Every text in a document, among which are the IDs that it names.
    package var texts: Set<String> {
        switch self {
        case .string(let text): [text]
        case .array(let members): Set(members.flatMap(\.texts))
        case .object(let members): Set(members.values.flatMap(\.texts))
        default: []
        }
    }
}
