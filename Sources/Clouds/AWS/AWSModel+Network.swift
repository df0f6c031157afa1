// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension AWSModel {
    var network: [any AWSResource] {
        let (name, subnet) = (cluster.name, spec.subnets[0])
        return [
            VPC(name: name, cidr: "\(cluster.networkCIDR)", tags: tags(name).adding([VPC.targetTag: target.name])),
            Subnet(
                name: subnetName,
                vpc: name,
                zone: subnet.zone,
                cidr: "\(subnet.cidr ?? cluster.networkCIDR)",
                tags: tags(subnetName).adding(["SubnetType": "Public"])
            ),
            InternetGateway(name: name, vpc: name, tags: tags(name)),
            RouteTable(
                name: name,
                vpc: name,
                gateway: name,
                subnet: subnetName,
                tags: tags(name).adding(["kubernetes.io/kops/role": "public"])
            ),
        ]
    }

    var firewall: [any AWSResource] {
        [InstanceRole.controlPlane, .node].flatMap { role -> [any AWSResource] in
            let name = names.role(role)
            return [
                SecurityGroup(name: name, vpc: cluster.name, tags: tags(name)),
                Ingress(name: name, rules: rules(for: role)),
            ]
        }
    }

    /// Workers and pods reach everything but etcd; pods keep their own addresses, which belong to no security group.
    private func rules(for role: InstanceRole) -> Set<Ingress.Rule> {
        func tcp(_ from: Int, _ to: Int, _ source: Ingress.Rule.Source) -> Ingress.Rule {
            Ingress.Rule(transport: "tcp", from: from, to: to, source: source)
        }
        let workloads: [Ingress.Rule.Source] = [.group(names.role(.node)), .network(cluster.network.podCIDR)]
        var rules = spec.sshAccess.map { tcp(22, 22, .network($0)) }
        rules.append(Ingress.Rule(transport: "-1", source: .group(names.role(.controlPlane))))
        guard role == .controlPlane else {
            return Set(rules + workloads.map { Ingress.Rule(transport: "-1", source: $0) })
        }
        rules += spec.kubernetesApiAccess.map { tcp(cluster.network.apiPort, cluster.network.apiPort, .network($0)) }
        for source in workloads {
            rules += [tcp(1, 2378, source), tcp(2384, 65535, source)]
            rules.append(Ingress.Rule(transport: "udp", from: 1, to: 65535, source: source))
        }
        return Set(rules)
    }

    /// Where a group's machines are in the network.
    struct Placement {
        let subnets: Links<Subnet>
        /// Whether the subnets are reachable from the internet.
        let isPublic: Bool
        let securityGroups: Links<SecurityGroup>
    }

    func placement(of group: InstanceGroup) -> Placement {
        Placement(
            subnets: [.own(name: subnetName)],
            isPublic: true,
            securityGroups: [.own(name: names.role(group.spec.role.role))]
        )
    }
}
