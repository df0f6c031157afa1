// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core

extension AWSModel {
    /// Where a group's machines are in the network.
    struct Placement {
        let subnets: Links<Subnet>
        /// Whether the subnets are reachable from the internet.
        let isPublic: Bool
        let securityGroups: Links<SecurityGroup>
        let targetGroups: Links<TargetGroup>
    }

    var vpc: Link<VPC> { spec.networkID.map { .shared(id: $0) } ?? .own(name: cluster.name) }

    /// The name of the internet gateway, if it is the cluster's own.
    var ownGateway: String? { spec.networkID == nil ? cluster.name : nil }

    /// A private hosted zone only resolves in a VPC with DNS host names; nodes need none.
    var needsHostNames: Bool { spec.topology?.dns?.type == .private }

    var network: [any AWSResource] {
        var all: [any AWSResource] = []
        if let name = ownGateway {
            var own = VPC(name: name, cidr: "\(cluster.networkCIDR)", tags: identifyingTags(name).adding(claim))
            own.hasIPv6 = ipv6Block != nil
            if needsHostNames { own.hasHostNames = true }
            own.marks = Set(spec.additionalNetworks.map(\.description))
            all.append(own)
            for network in own.marks.sorted() { all.append(CIDRBlock(name: network, vpc: name)) }
            all.append(InternetGateway(name: name, vpc: name, tags: identifyingTags(name)))
            all.append(DHCPOptions(name: name, tags: identifyingTags(name)))
            all.append(DHCPAssociation(name: name))
        }
        let zones = Set(spec.subnets.map(\.zone)).sorted()
        let routing: [any AWSResource] = publicRoutes + zones.flatMap(privateRoutes)
        all += spec.subnets.compactMap(subnet)
        return all + routing + ipv6Network(for: routing.compactMap { $0 as? RouteTable })
    }

    func link(to subnet: SubnetSpec) -> Link<Subnet> {
        subnet.id.map { .shared(id: $0) } ?? .own(name: name(of: subnet))
    }

    func placement(of group: InstanceGroup) -> Placement {
        let subnets = spec.subnets(of: group)
        let balancedServices = balancedServices.filter { $0.groups.contains(group) }
        return Placement(
            subnets: Links(subnets.map(link)),
            isPublic: subnets.allSatisfy { $0.type != .private },
            securityGroups: [SecurityGroup.link(group.spec.securityGroupOverride ?? names.firewall(of: group))],
            targetGroups: Links(balancedServices.flatMap { targetGroups(of: $0) }.map { .own(name: $0.name) })
        )
    }

    func name(of subnet: SubnetSpec) -> String { "\(subnet.name).\(cluster.name)" }

    private func subnet(_ subnet: SubnetSpec) -> (any AWSResource)? {
        guard subnet.id == nil, let cidr = subnet.cidr else { return nil }
        let isBare = cluster.cluster.hasKopsDefaults && spec.cloudSettings.flag("DisableSubnetTags") == true
        let tags = identifyingTags(name(of: subnet)).adding([Subnet.typeTag: subnet.type.rawValue])
            .adding(isBare ? [:] : Subnet.roleTags(of: subnet, in: cluster.cluster))
        return Subnet(
            name: name(of: subnet),
            vpc: vpc,
            zone: subnet.zone,
            cidr: "\(cidr)",
            tags: tags,
            slice: subnet.ipv6CIDR,
            sharedIPv6Block: sharedResources.ipv6?.block,
            block: spec.networkID == nil ? CIDRBlock.name(around: "\(cidr)", among: spec.additionalNetworks) : nil
        )
    }

    private var publicRoutes: [any AWSResource] {
        guard !spec.publiclyRoutedSubnets.isEmpty else { return [] }
        let gateway: Link<InternetGateway> = sharedResources.gateway.map { .shared(id: $0) } ?? .own(name: cluster.name)
        return [routes(cluster.name, role: "public", of: spec.publiclyRoutedSubnets, to: .internet(gateway))]
    }

    /// Each zone has its own way out, so that the loss of one does not cut off the others.
    private func privateRoutes(in zone: String) -> [any AWSResource] {
        let subnets = spec.subnets.filter { $0.zone == zone && $0.type == .private && $0.id == nil }
        guard let first = subnets.first, first.egress != SubnetSpec.externalEgress else { return [] }
        func table(to exit: RouteTable.Exit) -> [any AWSResource] {
            var own = routes("private-\(zone).\(cluster.name)", role: "private-\(zone)", of: subnets, to: exit)
            let additional = additionalRoutes(of: subnets, in: own.name)
            own.marks = Set(additional.map(\.destination))
            var all: [any AWSResource] = [own]
            for route in additional { all.append(route) }
            return all
        }
        let name = "\(zone).\(cluster.name)"
        guard first.needsNATGateway, let place = subnet(for: name, in: zone, facing: .public) else {
            let id = first.egress ?? ""
            if id.hasPrefix("i-") { return table(to: .instance(id: id)) }
            return table(to: id.hasPrefix("nat-") ? .nat(.shared(id: id)) : .transit(id: id))
        }
        let address: Link<ElasticIP> = first.egress.map { .shared(id: $0) } ?? .own(name: name)
        let gateway = NATGateway(
            name: name,
            subnet: link(to: place),
            address: address,
            gateway: ownGateway,
            tags: identifyingTags(name)
        )
        var all: [any AWSResource] = first.egress == nil ? [ElasticIP(name: name, tags: identifyingTags(name))] : []
        all.append(gateway)
        return all + table(to: .nat(.own(name: name)))
    }

    private func additionalRoutes(of subnets: [SubnetSpec], in table: String) -> [AdditionalRoute] {
        let declared: Set<RouteSpec> = Set(subnets.flatMap(\.additionalRoutes))
        return declared.sorted { $0.cidr < $1.cidr }.map {
            AdditionalRoute(table: table, destination: $0.cidr, target: $0.target, ipv6Block: ipv6Block)
        }
    }

    private func routes(_ table: String, role: String, of subnets: [SubnetSpec], to exit: RouteTable.Exit) -> RouteTable
    {
        let tags = identifyingTags(table).adding([RouteTable.roleTag: role])
        return RouteTable(name: table, vpc: vpc, exit: exit, subnets: Set(subnets.map(name)), tags: tags)
    }
}
