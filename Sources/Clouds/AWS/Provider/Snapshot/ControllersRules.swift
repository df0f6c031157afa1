// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI

/// The incoming rules that Kubernetes' controllers have added to the cluster's own security groups.
///
/// Most have a description that tells. The rule for a classic load balancer has none, and admits a group of that load
/// balancer, which may be any that a Service names.
///
/// - Source: `updateInstanceSecurityGroupsForLoadBalancer` and `updateInstanceSecurityGroupsForNLB` in
///   kubernetes/cloud-provider-aws, and `networking_manager.go` in kubernetes-sigs/aws-load-balancer-controller.
struct ControllersRules {
    private static let descriptions = ["kubernetes.io/rule/", "elbv2.k8s.aws/"]

    /// By the name of the security group that has them.
    private var rules: [String: Set<Ingress.Rule>] = [:]

    /// Makes no call unless a rule that admits a security group would otherwise be revoked.
    init(besides resources: [any AWSResource], of spec: ClusterSpec, in found: AWSSnapshot) async throws {
        let account = found.account
        let groups = found.objects.compactMap { $0 as? SecurityGroup }
        let declared = resources.compactMap { $0 as? Ingress }
        let standIns = Set(groups.flatMap(\.marks))
        let ownNames = Set(resources.compactMap { ($0 as? SecurityGroup)?.name })
        var known = Set(found.controllersFirewalls.map(\.id)).subtracting(standIns)
        if let id = spec.cloudSettings.part("cloudConfig")?.text("elbSecurityGroup") { known.insert(id) }

        var doubtful: [(group: String, rule: Ingress.Rule, source: String)] = []
        for group in groups {
            guard let ingress = declared.first(where: { $0.name == group.name }) else { continue }
            let described = await Ingress.rules(in: group.permissions, in: account) { description in
                Self.descriptions.contains { description.hasPrefix($0) }
            }
            rules[group.name] = described
            let all = await Ingress.rules(in: group.permissions, in: account) { _ in true }
            for rule in all.subtracting(ingress.rules).subtracting(described) {
                guard case .group(let source) = rule.source else { continue }
                let isOthers = AWSNames.isID(source, of: "sg")
                // The cluster writes rules from its own groups and their stand-ins too, which go when they leave the spec.
                let isFromStranger = isOthers && !standIns.contains(source)
                let isControllersKind = rule.transport == "-1" && (isOthers || ownNames.contains(source))
                if isFromStranger || isControllersKind { doubtful.append((group.name, rule, source)) }
            }
        }
        let unknown = Set(doubtful.map { $0.source }).subtracting(known)
        if !unknown.isEmpty {
            let used = try await Self.groupsOfBalancers(among: unknown, in: account)
            known.formUnion(used)
        }
        for each in doubtful where known.contains(each.source) { rules[each.group, default: []].insert(each.rule) }
    }

    /// A declared object, with these rules if it is an ``Ingress``.
    func adding(to object: AWSSnapshot.Target.Object) -> AWSSnapshot.Target.Object {
        guard var ingress = object as? Ingress else { return object }
        ingress.rules.formUnion(rules[ingress.name] ?? [])
        return ingress
    }

    /// Those of some security groups that a load balancer has which a controller has made for the cluster.
    private static func groupsOfBalancers(
        among wanted: Set<String>,
        in account: AWSAccount
    ) async throws -> Set<String> {
        let own = BalancedService.allCases.map { $0.balancer(of: account.names.cluster) }
        var used: Set<String> = []
        for balancer in try await ListedBalancer.all(in: account) {
            var groups: Set<String> = []
            for id in balancer.securityGroups {
                let name = await account.name(of: id)
                if wanted.contains(name), !used.contains(name) { groups.insert(name) }
            }
            guard !groups.isEmpty, !BalancerRevision.may(balancer.name, beOneOf: own) else { continue }
            let tags = try await balancer.tags(in: account)
            if account.names.isMarkedAsOwned(tags) { used.formUnion(groups) }
        }
        return used
    }
}
