// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import ClusterAPI

extension AWSModel {
    private typealias Rule = Ingress.Rule

    var firewall: [any AWSResource] {
        var rules = [names.role(.controlPlane): controlPlaneRules, names.role(.node): workerRules]
        if !cluster.bastions.isEmpty {
            rules[names.bastionFirewall] = [
                .tcp(22, from: .group(BalancedService.bastion.securityGroup(of: cluster.name)))
            ]
        }
        for each in balancedServices {
            // "Fragmentation needed", without which large responses never reach some clients.
            let discovery = each.clients.filter { !$0.contains(":") }.map {
                Rule(transport: "icmp", from: 3, to: 4, source: .network($0))
            }
            rules[each.service.securityGroup(of: cluster.name)] =
                each.clients.map { Rule.tcp(each.port, from: .network($0)) } + discovery
        }
        if let port = spec.api?.loadBalancer?.passthroughPort {
            let name = BalancedService.api.securityGroup(of: cluster.name)
            let usual: [Rule] = rules[name, default: []].filter { $0.transport == "tcp" }
            rules[name]?.append(contentsOf: usual.map { Rule.tcp(port, from: $0.source) })
        }
        let others = overrides ?? FirewallOverrides(of: cluster)
        let widened: [String: [Rule]] = rules.mapValues { others.widening($0) }
        let own: [any AWSResource] = widened.sorted { $0.key < $1.key }.flatMap { name, rules -> [any AWSResource] in
            let isClaimed = spec.networkID != nil && name == names.role(.controlPlane)
            let marked = identifyingTags(name).adding(queueMark(on: name))
            var group = SecurityGroup(name: name, vpc: vpc, tags: marked.adding(isClaimed ? claim : [:]))
            group.hasIPv6Egress = hasIPv6
            if name == names.role(.controlPlane) { group.marks = others.ids }
            return rules.isEmpty ? [group] : [group, Ingress(name: name, rules: Set(rules))]
        }
        return own + others.ingress(from: widened, cluster: cluster.name)
    }

    /// With bastions, SSH only comes from them.
    private var commonRules: [Rule] {
        let admins: [Rule.Source] =
            cluster.bastions.isEmpty ? spec.sshAccess.map { .network($0) } : [.group(names.bastionFirewall)]
        var rules: [Rule] = admins.map { .tcp(22, from: $0) }
        rules.append(Rule(transport: "-1", source: .group(names.role(.controlPlane))))
        // "Packet too big", since no router fragments IPv6.
        if hasIPv6 {
            rules.append(Rule(transport: "icmpv6", from: 2, to: 0, source: .network(IPv6Route.everywhere)))
        }
        return rules
    }

    /// Workers reach everything but etcd; with a load balancer, other clients only come through it.
    private var controlPlaneRules: [Rule] {
        let workers = Rule.Source.group(names.role(.node))
        let clients: [Rule.Source] =
            spec.api?.loadBalancer == nil
            ? spec.kubernetesApiAccess.map { .network($0) }
            : [.group(BalancedService.api.securityGroup(of: cluster.name))]
        let open = cluster.portsOpenToWorkers(besides: EtcdClusterConfig.portRange)
        let ranges: [(String, Int, Int)] = open.map { ("tcp", $0.lowerBound, $0.upperBound) } + [("udp", 1, 65535)]
        let own: [Rule] = spec.schedulesOnControlPlanes ? commonRules + nodePortRules : commonRules
        return own + clients.map { .tcp(cluster.network.apiPort, from: $0) }
            + ranges.map { Rule(transport: $0, from: $1, to: $2, source: workers) }
            + cluster.neededProtocols.map { Rule(transport: "\($0)", source: workers) }
    }

    private var workerRules: [Rule] {
        commonRules + nodePortRules + [Rule(transport: "-1", source: .group(names.role(.node)))]
    }

    private var nodePortRules: [Rule] {
        let ports = spec.nodePorts
        return spec.nodePortAccess.flatMap { network in
            ["tcp", "udp"].map {
                Rule(transport: $0, from: ports.lowerBound, to: ports.upperBound, source: .network(network))
            }
        }
    }
}

extension Ingress.Rule {
    fileprivate static func tcp(_ port: Int, from source: Source) -> Self {
        Self(transport: "tcp", from: port, to: port, source: source)
    }
}
