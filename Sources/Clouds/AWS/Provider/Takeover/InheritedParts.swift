// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// Keeps what people, or earlier releases of kops, have added to a cluster that has come from kops.
///
/// Until the commit, that is whatever no spec declares and kops has not made for itself. The commit records the list, so that
/// later updates still remove what leaves the spec.
struct InheritedParts {
    typealias Object = AWSSnapshot.Target.Object

    /// The kinds of which kops deletes nothing that has left its spec.
    private static let lasting: Set = [
        ElasticIP.kind, KeyPair.kind, Listener.kind, NATGateway.kind, RouteTable.kind, SecurityGroup.kind, Subnet.kind,
        TargetGroup.kind,
    ]
    private static let controllerPort = 3988
    /// How the tags begin that either tool derives from the specs.
    private static let derivedTags = ["aws-node-termination-handler/", "k8s.io/role/", "kops.k8s.io/", "kopslite.io/"]

    /// What ``keeping(_:in:)`` has kept.
    private(set) var kept: CloudAdditions = [:]
    /// `nil` until the commit.
    private let recorded: CloudAdditions?
    private let names: AWSNames
    private let isCommitted: Bool

    init(of cluster: ResolvedCluster, names: AWSNames) {
        recorded = cluster.heritage?.additions ?? (cluster.takeover == nil ? [:] : nil)
        self.names = names
        isCommitted = cluster.takeover?.stage == .committed
    }

    /// The declared objects, together with the inherited parts of the found ones.
    mutating func keeping(_ found: [Object], in declared: [Object]) throws -> [Object] {
        guard recorded?.isEmpty != true else { return declared }
        var all = declared
        for old in found {
            if let place = all.firstIndex(where: { $0.reference == old.reference }) {
                all[place] = try keepingParts(of: old, in: keepingTags(of: old, in: all[place]))
            } else if let ingress = old as? Ingress {
                let rules = rules(of: ingress, besides: [])
                if !rules.isEmpty { all.append(Ingress(name: ingress.name, rules: rules)) }
            } else if Self.lasting.contains(old.reference.kind), (old as? Listener)?.port != Self.controllerPort,
                keeps("all of it", of: old)
            {
                all.append(old)
            }
        }
        // What needs an object that has left the spec is deleted with that.
        while let place = all.indices.dropFirst(declared.count).first(where: {
            !Set(all[$0].references).isSubset(of: all.map { $0.reference })
        }) {
            kept["\(all.remove(at: place).reference)"] = nil
        }
        kept = kept.mapValues { $0.sorted() }
        return all
    }

    private mutating func keeps(_ part: String, of object: Object) -> Bool {
        let reference = "\(object.reference)"
        if let recorded, recorded[reference]?.contains(part) != true { return false }
        kept[reference, default: []].append(part)
        return true
    }

    private mutating func keepingTags(of old: Object, in object: Object) -> Object {
        guard var new = object as? any Tagged, let tags = (old as? any Tagged)?.tags else { return object }
        for (key, value) in tags.values
        where new.tags.values[key] == nil && !Self.isDerived(key) && keeps("the tag \(key)", of: old) {
            new.tags = new.tags.adding([key: value])
        }
        return new.erased
    }

    private static func isDerived(_ tag: String) -> Bool {
        derivedTags.contains(where: tag.hasPrefix)
            || ["label/", "taint/"].contains { tag.hasPrefix("k8s.io/cluster-autoscaler/node-template/\($0)") }
    }

    private mutating func keepingParts(of found: Object, in object: Object) throws -> Object {
        if var new = object as? Ingress, let old = found as? Ingress {
            new.rules.formUnion(rules(of: old, besides: new.rules))
            return new
        }
        if var new = object as? IAMRole, let old = found as? IAMRole {
            new.attached.formUnion(old.attached.subtracting(new.attached).filter { keeps("the policy \($0)", of: old) })
            if new.boundary == nil, let arn = old.boundary, keeps("the boundary \(arn)", of: old) { new.boundary = arn }
            return new
        }
        if var new = object as? AutoscalingGroup, let old = found as? AutoscalingGroup {
            let targets = old.targetGroups.all.filter { !$0.isOfKopsController }
            new.targetGroups = keeping("the target group", targets, of: old, in: new.targetGroups)
            new.loadBalancers.formUnion(
                old.loadBalancers.subtracting(new.loadBalancers).filter { keeps("the load balancer \($0)", of: old) }
            )
            return new
        }
        if var new = object as? LoadBalancer, let old = found as? LoadBalancer {
            new.securityGroups = keeping("the security group", old.securityGroups.all, of: old, in: new.securityGroups)
            return new
        }
        if var new = object as? RouteTable, let old = found as? RouteTable {
            if recorded == nil, isCommitted { try Self.requireRoutes(of: old, in: new) }
            new.subnets.formUnion(old.subnets.subtracting(new.subnets).filter { keeps("the subnet \($0)", of: old) })
            return new
        }
        return object
    }

    private mutating func keeping<Target>(
        _ title: String,
        _ found: [Link<Target>],
        of object: Object,
        in declared: Links<Target>
    ) -> Links<Target> {
        Links(
            declared.all + found.filter { !declared.all.contains($0) && keeps("\(title) \($0.attribute)", of: object) }
        )
    }

    /// A way out that somebody has changed cannot stay beside the declared one.
    private static func requireRoutes(of old: RouteTable, in new: RouteTable) throws {
        let hint = "state that in the subnet's egress under kops, or undo it"
        if let exit = old.exit?.attribute, let declared = new.exit?.attribute, exit != declared {
            throw SharedResources.refusal(
                "subnets",
                "the default route of \(old.id) leads to \(exit), not to the gateway \(declared)",
                "under kops, state that as the egress of \(new.subnets.sorted().joined(separator: ", ")), or undo it"
            )
        }
        if let moved = new.subnets.subtracting(old.subnets).min() {
            throw SharedResources.refusal("subnets", "\(moved) does not use the route table \(old.id)", hint)
        }
    }

    private mutating func rules(of found: Ingress, besides declared: Set<Ingress.Rule>) -> Set<Ingress.Rule> {
        found.rules.subtracting(declared).filter { rule in
            let source =
                switch rule.source {
                case .network(let name), .group(let name): name
                }
            return !isOfKops(rule, in: found.name) && keeps("the rule \(rule.traffic) from \(source)", of: found)
        }
    }

    /// Whether kops has made a rule, or would revoke it at its next update.
    ///
    /// - Source: kops `pkg/model/awsmodel`, the files `firewall.go`, `api_loadbalancer.go` and `bastion.go`.
    private func isOfKops(_ rule: Ingress.Rule, in group: String) -> Bool {
        let balancer = BalancedService.api.securityGroup(of: names.cluster)
        let controlPlane = names.role(.controlPlane)
        let isFromWorkers = rule.source == .group(names.role(.node))
        switch rule.transport {
        case "icmp": return rule.from == 3 && group != names.role(.node)
        case "icmpv6", "58": return rule.from == -1 && group != names.role(.node)
        case "tcp" where rule.from == rule.to:
            if rule.from == 22 { return group != balancer }
            if rule.from == 8443 { return group == controlPlane }
            return [443, Self.controllerPort].contains(rule.from) && [balancer, controlPlane].contains(group)
        // The ranges around the ports of kops' etcd.
        case "tcp":
            return isFromWorkers && group == controlPlane && (rule.from == 1 || [4000, 65535].contains(rule.to))
        case "-1": return isFromWorkers && group == balancer
        default: return false
        }
    }
}
