// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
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
        let ahead = listedAhead.removeValue(forKey: type)
        let all: [AWSAnswer] = if let ahead { ahead.listed } else { try await listing(of: type) }
        let listed = all.filter { wanted.contains($0["\(type)Name"]) }
        let known: [AWSAnswer] = ahead?.tags ?? []
        let missing = Set(listed.map { $0["\(type)Arn"] }).subtracting(known.map { $0["ResourceArn"] })
        let described = try await known + tagDescriptions(of: missing.sorted())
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

    /// Lists load balancers and target groups side by side, and the tags of both together.
    ///
    /// Those that controllers have created in one of the networks become ``othersBalancing``.
    func listBalancingAhead(in networks: Set<String> = []) async throws {
        async let pending = listing(of: "TargetGroup")
        let balancers = try await listing(of: "LoadBalancer")
        let targets = try await pending
        let cluster = names.cluster
        let wanted =
            BalancedService.allCases.map { $0.balancer(of: cluster) } + BalancedService.targetGroups(of: cluster)
        var ids: [String] = balancers.filter { wanted.contains($0["LoadBalancerName"]) }.map { $0["LoadBalancerArn"] }
        ids += targets.filter { wanted.contains($0["TargetGroupName"]) }.map { $0["TargetGroupArn"] }
        let candidates = [
            (ControllerResource.Form.balancer, "LoadBalancer", balancers), (.targetGroup, "TargetGroup", targets),
        ]
        var others: [ControllerResource] = []
        for (form, type, listed) in candidates {
            for found in listed where networks.contains(found["VpcId"]) && !wanted.contains(found["\(type)Name"]) {
                others.append(
                    .init(form: form, title: found["\(type)Name"], id: found["\(type)Arn"], network: found["VpcId"])
                )
            }
        }
        let tags = try await tagDescriptions(of: ids + others.map(\.id))
        othersBalancing = others.filter { other in
            tags.contains { $0["ResourceArn"] == other.id && names.isMarkedAsOwned($0.tags) }
        }
        listedAhead["LoadBalancer"] = (listed: balancers, tags: tags)
        listedAhead["TargetGroup"] = (listed: targets, tags: tags)
    }

    private nonisolated func listing(of type: String) async throws -> [AWSAnswer] {
        try await client.list("\(type)s", .balancing, "Describe\(type)s", [:])
    }

    private nonisolated func tagDescriptions(of ids: [String]) async throws -> [AWSAnswer] {
        var all: [AWSAnswer] = []
        // As many as one call takes.
        for start in stride(from: 0, to: ids.count, by: 20) {
            let query: JSONValue = ["ResourceArns": .array(ids[start...].prefix(20).map(JSONValue.string))]
            all += try await details("DescribeTags", query).list("TagDescriptions")
        }
        return all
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
