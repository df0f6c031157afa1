// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension AWSSnapshot {
    private static let privateRanges = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"].compactMap { IPv4CIDR($0) }
    /// AWS keeps these for default VPCs and for itself.
    private static let reservedRanges = ["172.31.0.0/16", "198.19.0.0/16"].compactMap { IPv4CIDR($0) }

    /// Refuses to take over a route that somebody else has added.
    func refuseOthersRoutes(in resources: [any AWSResource]) throws {
        let tables: [RouteTable] = objects.compactMap { $0 as? RouteTable }
        for case let route as AdditionalRoute in resources {
            guard let table = tables.first(where: { $0.name == route.table }),
                table.route(to: route.destination) != nil, !table.marks.contains(route.destination)
            else { continue }
            let reason = "\(table.id) has somebody else's route to \(route.destination)"
            let hint = "delete it, or hand it over with the table's tag \(Mark.route.rawValue)\(route.destination)"
            throw SharedResources.refusal("subnets[].additionalRoutes", reason, hint)
        }
    }

    /// Refuses the additional networks that AWS would not give to the cluster's own VPC.
    func refuseAdditionalNetworks(of cluster: ResolvedCluster) throws {
        guard cluster.cluster.spec.networkID == nil else { return }
        let existing: [IPv4CIDR] = objects.compactMap { $0 as? CIDRBlock }.filter { !$0.id.isEmpty }
            .compactMap { IPv4CIDR($0.name) }
        for (number, network) in cluster.cluster.spec.additionalNetworks.enumerated() {
            let field = "additionalNetworkCIDRs[\(number)]"
            func refuse(_ ranges: [IPv4CIDR], _ hint: String) throws {
                for range in ranges where range.contains(network) && !range.contains(cluster.networkCIDR) {
                    let reason = "AWS adds no part of \(range) to a VPC with \(cluster.networkCIDR)"
                    throw SharedResources.refusal(field, reason, hint)
                }
            }
            try refuse(Self.privateRanges, "use the same private range as networkCIDR")
            if !existing.contains(network) { try refuse(Self.reservedRanges, "use a network outside of it") }
            guard let other = existing.first(where: { $0 != network && $0.overlaps(network) }) else { continue }
            let hint = "a network cannot be resized; remove the old one first, and add this one in the next update"
            throw SharedResources.refusal(field, "\(network) overlaps \(other), which the VPC has", hint)
        }
    }
}
