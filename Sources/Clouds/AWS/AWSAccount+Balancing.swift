// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import ClusterAPI
import Core

/// Elastic Load Balancing, which has ARNs for IDs, and can neither filter by tags nor list them with their resources.
extension AWSAccount {
    @discardableResult
    nonisolated func balancing(_ action: String, _ parameters: JSONValue) async throws -> AWSAnswer {
        try await client.call(.balancing, action, parameters)
    }

    /// The resources of a type, such as `TargetGroup`, that have one of the names and the cluster's tag.
    func balancing<Kind: AWSObject>(
        _: Kind.Type,
        _ type: String,
        named wanted: [String]
    ) async throws -> [(name: String, id: String, found: AWSAnswer, tags: Tags)] {
        let listed = try await client.list("\(type)s", .balancing, "Describe\(type)s", [:])
            .filter { wanted.contains($0["\(type)Name"]) }
        guard !listed.isEmpty else { return [] }
        let query: JSONValue = ["ResourceArns": .array(listed.map { .string($0["\(type)Arn"]) })]
        let described = try await details("DescribeTags", query).list("TagDescriptions")
        return listed.compactMap { found in
            let (name, id) = (found["\(type)Name"], found["\(type)Arn"])
            guard let tags = described.first(where: { $0["ResourceArn"] == id })?.tags,
                names.owns(tags)
            else {
                note(taken: Kind.reference(name))
                return nil
            }
            remember(id, as: Kind.kind, name)
            return (name, id, found, Tags(tags))
        }
    }

    /// Asks for more about resources that were just listed.
    nonisolated func details(_ action: String, _ parameters: JSONValue) async throws -> AWSAnswer {
        guard let answer = try await client.unlessAbsent({ _ in try await balancing(action, parameters) }) else {
            throw Failure(.transient, code: "aws-object-gone", "a load balancer is being deleted", hint: "try again")
        }
        return answer
    }

    nonisolated func retag(balancing id: String, from old: Tags, to new: Tags) async throws {
        let resources: JSONValue = [.string(id)]
        if !new.isPart(of: old) { try await balancing("AddTags", ["ResourceArns": resources, "Tags": new.list()]) }
        let surplus = old.keys(besides: new)
        if !surplus.isEmpty {
            try await balancing("RemoveTags", ["ResourceArns": resources, "TagKeys": .array(surplus)])
        }
    }
}
