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
    ///
    /// If kops has replaced one, its newest revision stands under that name.
    func balancing<Kind: AWSObject>(
        _: Kind.Type,
        _ type: String,
        named wanted: [String]
    ) async throws -> [(name: String, id: String, found: AWSAnswer, tags: Tags)] {
        let ahead = listedAhead.removeValue(forKey: type)
        let all: [AWSAnswer] = if let ahead { ahead.listed } else { try await listing(of: type) }
        let listed = all.filter { BalancerRevision.may($0["\(type)Name"], beOneOf: wanted) }
        let known: [AWSAnswer] = ahead?.tags ?? []
        let missing = Set(listed.map { $0["\(type)Arn"] }).subtracting(known.map { $0["ResourceArn"] })
        let described = try await known + tagDescriptions(of: missing.sorted())
        let candidates = listed.map { BalancerRevision($0, of: type, among: described) }
        return wanted.compactMap { name in
            let revisions = BalancerRevision.all(of: name, among: candidates, names)
            guard let newest = revisions.last else {
                if candidates.contains(where: { $0.name == name }) { note(taken: Kind.reference(name)) }
                return nil
            }
            superseded.formUnion(revisions.dropLast().map(\.name))
            remember(newest.id, as: Kind.kind, name)
            return (name, newest.id, newest.found, Tags(newest.tags.filter { $0.key != BalancerRevision.tag }))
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
        let kinds = [
            (ControllerResource.Form.balancer, "LoadBalancer", balancers), (.targetGroup, "TargetGroup", targets),
        ]
        let ids = kinds.flatMap { _, type, listed in
            listed.filter { networks.contains($0["VpcId"]) || BalancerRevision.may($0["\(type)Name"], beOneOf: wanted) }
                .map { $0["\(type)Arn"] }
        }
        let tags = try await tagDescriptions(of: ids)
        othersBalancing = kinds.flatMap { form, type, listed in
            let all = listed.map { BalancerRevision($0, of: type, among: tags) }
            let own = wanted.map { BalancerRevision.all(of: $0, among: all, names).last?.name ?? $0 }
            return all.filter {
                networks.contains($0.found["VpcId"]) && !own.contains($0.name) && names.isMarkedAsOwned($0.tags)
            }
            .map { ControllerResource(form: form, title: $0.name, id: $0.id, network: $0.found["VpcId"]) }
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
