// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension AWSModel {
    var hasIPv6: Bool { spec.subnets.contains { $0.ipv6CIDR != nil } }

    /// The name of the own VPC's IPv6 block, if a subnet has a part of it.
    var ipv6Block: String? { hasIPv6 && spec.networkID == nil ? cluster.name : nil }

    /// The block, and a way out for each of the route tables that has a subnet with IPv6.
    func ipv6Network(for tables: [RouteTable]) -> [any AWSResource] {
        let block = cluster.name
        let subnets = Set(spec.subnets.filter { $0.ipv6CIDR != nil }.map { name(of: $0) })
        var all: [any AWSResource] = ipv6Block == nil ? [] : [IPv6Block(name: block)]
        var needsGateway = false
        for table in tables where !table.subnets.isDisjoint(with: subnets) {
            if case .internet(let gateway)? = table.exit {
                all.append(IPv6Route(name: table.name, exit: .internet(gateway)))
            } else if let gateway = sharedResources.ipv6?.egressOnlyGateway {
                all.append(IPv6Route(name: table.name, exit: .egressOnly(.shared(id: gateway))))
            } else {
                all.append(IPv6Route(name: table.name, exit: .egressOnly(.own(name: block))))
                needsGateway = true
            }
        }
        if needsGateway { all.append(EgressOnlyGateway(name: block, vpc: block, tags: identifyingTags(block))) }
        return all
    }
}
