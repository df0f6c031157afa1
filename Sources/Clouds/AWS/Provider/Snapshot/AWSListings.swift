// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI

/// The answers to the list calls of a snapshot, which are made in stages.
///
/// The compiler repeats the cleanup of every `async let` at every `try`, so one function for all of them would take a
/// minute to compile.
struct AWSListings {
    typealias Object = AWSSnapshot.Target.Object

    /// The VPCs, and what other resources refer to in them.
    struct Network: Sendable {
        let vpcs: [VPC]
        let firewalls: [SecurityGroup]
        /// The IDs of the VPCs in which the cluster has something.
        let ids: Set<String>
        let objects: [Object]
    }

    /// The autoscaling groups and their templates.
    struct Scaling: Sendable {
        let groups: [AutoscalingGroup]
        let templates: [LaunchTemplate]
    }

    let network: Network
    let scaling: Scaling
    let instances: [EC2Instance]
    let volumes: [EBSVolume]
    let objects: [Object]

    static func all(in account: AWSAccount, of cloud: AWSCloud) async throws -> Self {
        async let listedInstances = account.client.instances(of: account.names.cluster)
        async let listedVolumes = EBSVolume.all(in: account)
        async let listedCredentials = credentials(in: account, of: cloud)
        async let listedOptions = DHCPOptions.all(in: account)
        let network = try await network(in: account)
        let (scaling, users) = try await users(of: network, in: account)
        let options = try await listedOptions
        let credentials = try await listedCredentials
        let volumes = try await listedVolumes
        let instances = try await listedInstances
        let associations = await DHCPAssociation.all(of: network.vpcs, in: account)
        let parts: [[Object]] = [
            network.objects, users, options, associations, scaling.templates, credentials, volumes,
            DetachedInstance.among(instances, account.names),
        ]
        let objects = Array(parts.joined())
        return Self(network: network, scaling: scaling, instances: instances, volumes: volumes, objects: objects)
    }

    private static func network(in account: AWSAccount) async throws -> Network {
        async let addresses = ElasticIP.all(in: account)
        // Each step needs the names of what the one before has found.
        let vpcs = try await VPC.all(in: account)
        let blocks = await CIDRBlock.all(of: vpcs, in: account)
        async let subnets = Subnet.all(in: account)
        async let gateways = InternetGateway.all(in: account)
        let firewalls = try await SecurityGroup.all(in: account)
        let ids = Set(vpcs.map(\.id) + firewalls.compactMap(\.vpc.sharedID))
        try await account.listBalancingAhead(in: account.isForDeletion ? ids : [])
        let targets = try await TargetGroup.all(in: account)
        let parts: [[Object]] = try await [vpcs, blocks, firewalls, subnets, gateways, addresses, targets]
        return Network(vpcs: vpcs, firewalls: firewalls, ids: ids, objects: Array(parts.joined()))
    }

    /// What refers to the network; the objects include the groups, but not their templates.
    private static func users(of network: Network, in account: AWSAccount) async throws -> (Scaling, [Object]) {
        async let scaling = scaling(in: account)
        async let services = services(of: network, in: account)
        let gateways = try await NATGateway.all(in: account)
        let routing = try await routing(of: network, in: account)
        let found = try await scaling
        let parts: [[Object]] = try await [gateways, found.groups, services, routing]
        return (found, Array(parts.joined()))
    }

    /// Roles, keys and secrets, which need no other listing.
    private static func credentials(in account: AWSAccount, of cloud: AWSCloud) async throws -> [Object] {
        async let roles = roles(in: account)
        async let keyPairs = KeyPair.all(in: account)
        let secrets = try await KeySecret.all(in: account)
        let location = cloud.takeover?.cluster.discoveryLocation
        let issuers = try await AWSSnapshot.issuers(of: secrets, and: location, in: account)
        let parts: [[Object]] = try await [roles, keyPairs, secrets, issuers]
        return Array(parts.joined())
    }

    private static func roles(in account: AWSAccount) async throws -> [Object] {
        async let profiles = InstanceProfile.all(in: account)
        let roles = try await IAMRole.all(in: account)
        let own = try await profiles
        let bare = roles.map(\.name).filter { name in !own.contains { $0.name == name } }
        let parts: [[Object]] = try await [
            roles, own, InstanceProfile.fromKops(for: bare, in: account), TakeoverPolicy.all(in: account),
        ]
        return Array(parts.joined())
    }

    private static func scaling(in account: AWSAccount) async throws -> Scaling {
        async let templates = LaunchTemplate.all(in: account)
        return try await Scaling(groups: AutoscalingGroup.all(in: account), templates: templates)
    }

    /// Load balancers, queues and the firewalls' rules.
    private static func services(of network: Network, in account: AWSAccount) async throws -> [Object] {
        async let queueing = QueueSurvey.objects(markedOn: network.firewalls, in: account)
        var objects = try await balancing(in: account)
        objects += try await queueing
        objects += await Ingress.all(of: network.firewalls, in: account) as [Object]
        objects += try await SharedIngress.all(markedOn: network.firewalls, in: account) as [Object]
        return objects
    }

    private static func routing(of network: Network, in account: AWSAccount) async throws -> [Object] {
        let tables = try await RouteTable.all(in: account)
        var objects: [Object] = tables
        objects += AdditionalRoute.all(of: tables) as [Object]
        objects += try await ipv6(of: network.vpcs, with: tables, in: account)
        return objects
    }

    private static func balancing(in account: AWSAccount) async throws -> [Object] {
        let balancers = try await LoadBalancer.all(in: account)
        async let records = DNSRecord.all(of: balancers, in: account)
        var objects: [Object] = balancers
        objects += try await Listener.all(of: balancers.map(\.name), in: account) as [Object]
        objects += try await BalancerSettings.all(of: balancers, in: account) as [Object]
        objects += try await records as [Object]
        return objects
    }

    /// Costs no call unless the cluster's own VPC has IPv6.
    private static func ipv6(
        of networks: [VPC],
        with tables: [RouteTable],
        in account: AWSAccount
    ) async throws -> [Object] {
        if networks.isEmpty { return await IPv6Route.all(of: tables, in: account) }
        var objects: [Object] = await IPv6Block.all(of: networks, in: account) as [Object]
        guard !objects.isEmpty else { return [] }
        objects += try await EgressOnlyGateway.all(in: account) as [Object]
        objects += await IPv6Route.all(of: tables, in: account) as [Object]
        return objects
    }
}
