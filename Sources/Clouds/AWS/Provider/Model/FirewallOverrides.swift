// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Clouds
import ClusterAPI
import Core

/// The security groups of others that stand in for the cluster's own, which stay, so that machines can move between them.
struct FirewallOverrides: Sendable {
    struct Machine: Sendable {
        /// The name of the cluster's own group for its role.
        let firewall: String
        /// The security groups that it has: the cluster's own by name, others by ID.
        let groups: Set<String>
    }

    /// Their IDs, by the name of the group that they stand in for.
    private(set) var standIns: [String: Set<String>] = [:]
    /// The rules that each has from its owner, by ID; AWS takes no rule twice.
    private var ownersRules: [String: Set<Ingress.Rule>] = [:]
    /// The rules that each has from other clusters, by ID.
    private var neighborsRules: [String: Set<Ingress.Rule>] = [:]

    var ids: Set<String> { Set(standIns.values.joined()) }

    init(standIns: [String: Set<String>]) { self.standIns = standIns }

    /// Those that the specs name.
    init(of cluster: ResolvedCluster) {
        for use in Self.uses(in: cluster) { standIns[use.firewall, default: []].insert(use.id) }
    }

    /// Looks at them, without any call for a cluster that has none.
    ///
    /// - Throws: `Failure` `aws-unfit` with the path of the field.
    init(of cluster: ResolvedCluster, in found: AWSSnapshot) async throws {
        self.init(of: cluster)
        let account = found.account
        let marked = Set(found.objects.compactMap { ($0 as? SharedIngress)?.name })
        if !marked.isEmpty {
            let machines = try await Self.machines(in: account)
            keep(marked, for: machines)
        }
        let listed = try await SharedIngress.groups(ids, in: account)
        let vpc = cluster.cluster.spec.networkID ?? found.inventory.networks.first
        for use in Self.uses(in: cluster) { try Self.check(use, listed[use.id], isIn: vpc) }
        let (note, prefix) = (SharedIngress.note(of: cluster.name), SharedIngress.notePrefix)
        for (id, group) in listed {
            let permissions = group.list("ipPermissions")
            let owners = await Ingress.rules(in: permissions, in: account) { !$0.hasPrefix(prefix) }
            let neighbors = await Ingress.rules(in: permissions, in: account) { $0.hasPrefix(prefix) && $0 != note }
            ownersRules[id] = owners
            neighborsRules[id] = neighbors
        }
    }

    /// Refuses to depend on another cluster's rule, which goes when that cluster no longer needs it.
    func refuseNeighborsRules(in resources: [any AWSResource]) throws {
        for case let shared as SharedIngress in resources {
            let taken: Set<Ingress.Rule> = neighborsRules[shared.name] ?? []
            guard let rule = shared.ingress.sortedRules.first(where: { taken.contains($0) }) else { continue }
            throw Failure(
                .permanent,
                code: "aws-unfit",
                "securityGroupOverride: \(shared.name) has the rule \(rule.attribute) from another cluster, which may revoke it",
                hint: "give each cluster its own group, or make the rule yours by changing its description"
            )
        }
    }

    /// Adds those that machines were launched with, which they keep, and would be cut off without.
    ///
    /// `marked` has the IDs of the groups in which the cluster has rules.
    mutating func keep(_ marked: Set<String>, for machines: [Machine]) {
        let (declared, former) = (standIns, marked.subtracting(ids))
        for machine in machines {
            // A machine that has one of these has the others as additional ones.
            let sufficient: Set<String> = declared[machine.firewall, default: []].union([machine.firewall])
            guard machine.groups.isDisjoint(with: sufficient) else { continue }
            // Beside a former one, another role's is an additional one too, and must not get this role's access.
            let candidates: Set<String> = machine.groups.isDisjoint(with: former) ? marked : former
            for id in machine.groups.intersection(candidates) { standIns[machine.firewall, default: []].insert(id) }
        }
    }

    /// The rules of the cluster's own groups, where what admits a group also admits those that stand in for it.
    func widening(_ rules: [Ingress.Rule]) -> [Ingress.Rule] {
        var all = rules
        for rule in rules {
            guard case .group(let name) = rule.source else { continue }
            for id in standIns[name] ?? [] {
                all.append(Ingress.Rule(transport: rule.transport, from: rule.from, to: rule.to, source: .group(id)))
            }
        }
        return all
    }

    /// What each of them lacks of the widened rules of the groups that it stands in for.
    func ingress(from rules: [String: [Ingress.Rule]], cluster: String) -> [any AWSResource] {
        ids.sorted().map { id -> any AWSResource in
            var needed: Set<Ingress.Rule> = []
            for (name, others) in standIns where others.contains(id) { needed.formUnion(rules[name] ?? []) }
            return SharedIngress(name: id, rules: needed.subtracting(ownersRules[id] ?? []), cluster: cluster)
        }
    }

    private struct Use {
        let id: String
        let firewall: String
        let field: String
    }

    private static func uses(in cluster: ResolvedCluster) -> [Use] {
        var all: [Use] = []
        if let id = cluster.cluster.spec.api?.loadBalancer?.securityGroupOverride {
            let firewall = BalancedService.api.securityGroup(of: cluster.name)
            all.append(Use(id: id, firewall: firewall, field: "spec.api.loadBalancer"))
        }
        for group in cluster.groups + cluster.bastions {
            guard let id = group.spec.securityGroupOverride else { continue }
            let firewall = AWSNames(cluster.name).firewall(of: group)
            all.append(Use(id: id, firewall: firewall, field: "InstanceGroup \(group.metadata.name): spec"))
        }
        return all
    }

    private static func check(_ use: Use, _ group: AWSAnswer?, isIn vpc: String?) throws {
        func refusal(_ reason: String, _ hint: String) -> Failure {
            Failure(.permanent, code: "aws-unfit", "\(use.field).securityGroupOverride: \(reason)", hint: hint)
        }
        guard let group, group["vpcId"] == vpc else {
            let hint = "name a group of the cluster's VPC; one that is yet to be created has none"
            throw refusal("\(vpc ?? "a new VPC") has no security group \(use.id)", hint)
        }
        if let owner = group.tags[AWSNames.clusterTag], AWSNames(owner).identity(of: group) != nil {
            throw refusal(
                "\(use.id) belongs to the cluster \(owner), which revokes others' rules",
                "name one of your own"
            )
        }
    }

    /// Including bastions.
    private static func machines(in account: AWSAccount) async throws -> [Machine] {
        let names = account.names
        let query = JSONValue.ec2Filters([
            "tag:\(AWSNames.clusterTag)": [names.cluster],
            "instance-state-name": ["pending", "running", "stopping", "stopped"],
        ])
        let reservations = try await account.client.list("reservationSet", .ec2, "DescribeInstances", query)
        var all: [Machine] = []
        for machine in reservations.flatMap({ $0.list("instancesSet") }) where names.owns(machine.tags) {
            let role: InstanceRole = machine.tags[AWSNames.controlPlaneTag] == nil ? .node : .controlPlane
            let firewall = machine.tags[AWSNames.bastionTag] == nil ? names.role(role) : names.bastionFirewall
            var groups: Set<String> = []
            for group in machine.list("groupSet") { groups.insert(await account.name(of: group["groupId"])) }
            all.append(Machine(firewall: firewall, groups: groups))
        }
        return all
    }
}

extension AWSNames {
    var bastionFirewall: String { "bastion.\(cluster)" }

    /// The name of the cluster's own security group for a group's role.
    func firewall(of group: InstanceGroup) -> String {
        group.spec.role.isBastion ? bastionFirewall : role(group.spec.role.role)
    }
}
