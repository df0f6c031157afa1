// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension AWSModel {
    /// The name of the VPC's IPv6 block, if a subnet has a part of it.
    var ipv6Block: String? { spec.subnets.contains { $0.ipv6CIDR != nil } ? cluster.name : nil }

    /// The block, and a way out for each of the route tables that has a subnet with IPv6.
    func ipv6Network(for tables: [RouteTable]) -> [any AWSResource] {
        guard let block = ipv6Block else { return [] }
        let subnets = Set(spec.subnets.filter { $0.ipv6CIDR != nil }.map { name(of: $0) })
        var all: [any AWSResource] = [IPv6Block(name: block)]
        var needsGateway = false
        for table in tables where !table.subnets.isDisjoint(with: subnets) {
            if case .internet(let gateway)? = table.exit {
                all.append(IPv6Route(name: table.name, exit: .internet(gateway)))
            } else {
                all.append(IPv6Route(name: table.name, exit: .egressOnly(.own(name: block))))
                needsGateway = true
            }
        }
        if needsGateway { all.append(EgressOnlyGateway(name: block, vpc: block, tags: identifyingTags(block))) }
        return all
    }
}
