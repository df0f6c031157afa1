// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core

extension ClusterCheck {
    func routeProblems() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        var earlier: [String: [RouteSpec]] = [:]
        for (number, subnet) in full.subnets.enumerated() where !subnet.additionalRoutes.isEmpty {
            let list = SpecPath("spec", "subnets").index(number).key("additionalRoutes")
            guard subnet.type == .private, subnet.id == nil, subnet.egress != SubnetSpec.externalEgress else {
                let message = "is only for a private subnet whose route table the cluster creates"
                problems.append(SpecProblem(list, message, remedy: "add these routes to the table yourself"))
                continue
            }
            for (place, route) in subnet.additionalRoutes.enumerated() {
                let path = list.index(place)
                let found: [SpecProblem?] = [
                    destinationProblem(of: route, in: subnet, at: path.key("cidr")),
                    targetProblem(of: route, after: earlier[subnet.zone] ?? [], at: path.key("target")),
                ]
                problems += found.compactMap { $0 }
                earlier[subnet.zone, default: []].append(route)
            }
        }
        return problems
    }

    private func destinationProblem(of route: RouteSpec, in subnet: SubnetSpec, at path: SpecPath) -> SpecProblem? {
        if route.cidr == "0.0.0.0/0" || route.cidr == "::/0" {
            return SpecProblem(path, "\(route.cidr) is the default route", remedy: "set the subnet's egress instead")
        }
        if IPv6Network.isCanonical(route.cidr) {
            guard subnet.ipv6CIDR == nil else { return nil }
            return SpecProblem(path, "cannot be reached without IPv6", remedy: "set the subnet's ipv6CIDR")
        }
        guard let network = IPv4CIDR(route.cidr) else {
            let remedy = "use one such as 192.0.2.0/24, or 2001:db8::/32 in its shortest form"
            return SpecProblem(path, value: route.cidr, isNot: "a network", remedy: remedy)
        }
        let own: [IPv4CIDR] = [full.networkCIDR].compactMap { $0 } + full.additionalNetworks
        guard let around = own.first(where: { $0.contains(network) }) else { return nil }
        return SpecProblem(path, "\(network) is within the VPC's \(around)", remedy: "use a network outside of it")
    }

    private func targetProblem(of route: RouteSpec, after earlier: [RouteSpec], at path: SpecPath) -> SpecProblem? {
        guard let kind = RouteSpec.Kind(ofID: route.target) else {
            let starts = RouteSpec.Kind.allCases.map { "\($0.rawValue)-" }.joined(separator: ", ")
            let remedy = "use an ID that starts with one of \(starts)"
            return SpecProblem(path, value: route.target, isNot: "the target of a route", remedy: remedy)
        }
        if kind == .egressOnly, IPv4CIDR(route.cidr) != nil {
            return SpecProblem(path, "\(route.target) only carries IPv6", remedy: "use another target")
        }
        guard let other = earlier.first(where: { $0.cidr == route.cidr && $0 != route }) else { return nil }
        let remedy = "use one target in each zone, whose private subnets share a route table"
        return SpecProblem(path, "\(route.cidr) already leads to \(other.target)", remedy: remedy)
    }
}
