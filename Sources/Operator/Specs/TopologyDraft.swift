// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core

/// The network that `create cluster` declares.
package struct TopologyDraft {
    package var isPrivate = false
    package var hasBastion = false
    /// The API servers' load balancer; `nil` for none.
    package var balancer: LoadBalancerSpec.Scope?
    package var dns = TopologySpec.DNSTopology.Kind.public
    package var dnsZone: String?
    /// The zones of the control plane; `nil` for all.
    package var controlPlaneZones: [String]?
    /// The ID of an existing VPC.
    package var networkID: String?
    /// The IDs of existing subnets in the order of the zones, by their kind.
    package var subnetIDs: [SubnetSpec.Kind: [String]] = [:]

    /// The ranges of the subnets that the existing VPC has already.
    package var takenRanges: [IPv4CIDR] = []

    /// Whether the subnets share out the whole network, instead of leaving room for further zones.
    package var fillsNetwork = false

    package init() {}

    func apply(to spec: inout ClusterSpec, of cluster: String, in cloud: any CloudRules, zones: [String]) {
        var loadBalancer = LoadBalancerSpec()
        loadBalancer.type = balancer
        spec.api = APIAccess(loadBalancer: balancer == nil ? nil : loadBalancer)
        (spec.dnsZone, spec.networkID) = (dnsZone, networkID)
        if cloud.has(.regionalSubnets) {
            spec.subnets = cloud.regions(of: zones).map { region in
                var subnet = SubnetSpec()
                (subnet.name, subnet.region, subnet.type) = (region, region, isPrivate ? .private : .public)
                subnet.id = subnetIDs[subnet.type]?.first
                return subnet
            }
        } else {
            spec.subnets = (isPrivate ? [.private, .utility] : [.public]).flatMap { subnets($0, in: zones) }
        }
        if fillsNetwork { Self.shareOutNetwork(of: &spec) }
        if !takenRanges.isEmpty { findRoom(in: &spec) }
        // Written down, so that they stay when the list is edited.
        cloud.complete(&spec, from: spec)
        var topology = TopologySpec()
        topology.dns = TopologySpec.DNSTopology()
        topology.dns?.type = dns
        topology.masters = isPrivate ? .private : .public
        topology.nodes = topology.masters
        if hasBastion, dnsZone != nil {
            topology.bastion = TopologySpec.Bastion()
            topology.bastion?.bastionPublicName = "bastion.\(cluster)"
        }
        spec.topology = topology
    }

    /// A subnet whose usual places are all taken gets the largest free range that is no larger than those.
    private func findRoom(in spec: inout ClusterSpec) {
        spec.assignSubnetCIDRs(besides: takenRanges)
        guard let network = spec.networkCIDR else { return }
        for index in spec.subnets.indices where spec.subnets[index].cidr == nil && spec.subnets[index].id == nil {
            let taken = takenRanges + spec.subnets.compactMap(\.cidr)
            let sizes = ((spec.subnets[index].type == .utility ? 6 : 3)...10).filter { network.prefix + $0 <= 26 }
            spec.subnets[index].cidr = sizes.lazy
                .flatMap { bits in (0..<1 << bits).compactMap { network.subnet(addingBits: bits, number: $0) } }
                .first { !taken.contains(where: $0.overlaps) }
        }
    }

    /// Utility subnets get an eighth each of the first share.
    private static func shareOutNetwork(of spec: inout ClusterSpec) {
        let byZone = spec.subnets.indices.sorted { spec.subnets[$0].zone < spec.subnets[$1].zone }
        let small = byZone.filter { spec.subnets[$0].type == .utility }
        let large = byZone.filter { !small.contains($0) }
        let first = small.isEmpty ? 0 : 1
        let bits = (0...3).first { 1 << $0 >= first + large.count } ?? 3
        for (number, index) in small.enumerated() {
            spec.subnets[index].cidr = spec.networkCIDR?.subnet(addingBits: bits + 3, number: number)
        }
        for (number, index) in large.enumerated() {
            spec.subnets[index].cidr = spec.networkCIDR?.subnet(addingBits: bits, number: first + number)
        }
    }

    private func subnets(_ kind: SubnetSpec.Kind, in zones: [String]) -> [SubnetSpec] {
        zones.enumerated().map { number, zone in
            var subnet = SubnetSpec(zone: zone)
            subnet.type = kind
            subnet.id = subnetIDs[kind]?.dropFirst(number).first
            if kind == .utility { subnet.name = "utility-\(zone)" }
            return subnet
        }
    }
}
