// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// What others keep in a cluster's own VPC or subnets, and would lose its routes and gateways with the cluster.
///
/// Machines, databases, functions and load balancers all show as network interfaces.
struct ForeignInterfaces {
    private static let shown = 10
    private static let patience = Duration.seconds(600)

    private let cluster: String
    private var interfaces: [AWSAnswer] = []
    /// Those of load balancers that the account does not list: just deleted, or another account's in a shared subnet.
    private var lingering: [AWSAnswer] = []

    /// Looks for them with two calls, and with two more if a load balancer's is among them.
    init(among objects: [AWSSnapshot.Target.Object], in account: AWSAccount) async throws {
        cluster = account.names.cluster
        let networks = objects.compactMap { ($0 as? VPC)?.id }
        let places = networks.isEmpty ? objects.compactMap { ($0 as? Subnet)?.id } : networks
        guard !places.isEmpty else { return }
        let query = JSONValue.ec2Filters([(networks.isEmpty ? "subnet-id" : "vpc-id"): places])
        let all = try await account.client.list("networkInterfaceSet", .ec2, "DescribeNetworkInterfaces", query)
        // After the interfaces, so that a machine that has just been launched is known.
        let machines = try await Self.machines(in: account)
        let gateways = objects.flatMap { ($0 as? NATGateway)?.interfaces ?? [] }
        // These outlive their load balancer by minutes.
        let balancers = BalancedService.allCases.map { "ELB net/\($0.balancer(of: account.names.cluster))/" }
        let services = objects.compactMap { $0 as? ControllerResource }
        let others = all.filter { interface in
            !machines.contains(interface["attachment", "instanceId"])
                && !gateways.contains(interface["networkInterfaceId"])
                && !balancers.contains { interface["description"].hasPrefix($0) }
                && !services.contains { $0.owns(interface: interface["description"]) }
        }
        var unlisted = Set(others.map { $0["description"] }.filter { $0.hasPrefix("ELB ") })
        if !unlisted.isEmpty {
            let listed = try await ListedBalancer.all(in: account)
            unlisted.subtract(listed.map(\.interfaceDescription))
        }
        for interface in others {
            if unlisted.contains(interface["description"]) {
                lingering.append(interface)
            } else {
                interfaces.append(interface)
            }
        }
    }

    /// Throws `Failure` `aws-tenants` if there are any that will not go by themselves.
    func requireNone() throws { try refuse(interfaces) }

    /// Waits up to ten minutes for those of deleted load balancers to go, and throws the same for any that stay.
    func awaitLingering(in account: AWSAccount) async throws {
        let pauses = Wait(on: account.client.clock)
        var left = lingering
        while !left.isEmpty, pauses.elapsed() < Self.patience {
            let names = left.map(Self.name).sorted().joined(separator: ", ")
            try await pauses.pause(for: .seconds(10), because: "a deleted load balancer still has \(names)")
            let query = JSONValue.ec2Filters(["network-interface-id": left.map { $0["networkInterfaceId"] }])
            left = try await account.client.list("networkInterfaceSet", .ec2, "DescribeNetworkInterfaces", query)
        }
        try refuse(left)
    }

    private func refuse(_ interfaces: [AWSAnswer]) throws {
        guard !interfaces.isEmpty else { return }
        var names = interfaces.map(Self.name).sorted()
        if names.count > Self.shown { names = Array(names.prefix(Self.shown)) + ["\(names.count - Self.shown) more"] }
        let list = names.joined(separator: ", ")
        throw Failure(
            .permanent,
            code: "aws-tenants",
            "deleting \(cluster) would cut off what others have in its network: \(list)",
            hint: "move or delete these, and try again"
        )
    }

    /// Including bastions, and the machines that an earlier attempt has terminated.
    private static func machines(in account: AWSAccount) async throws -> Set<String> {
        let query = JSONValue.ec2Filters(["tag:\(AWSNames.clusterTag)": [account.names.cluster]])
        let reservations = try await account.client.list("reservationSet", .ec2, "DescribeInstances", query)
        let instances = reservations.flatMap { $0.list("instancesSet") }
        return Set(instances.filter { account.names.owns($0.tags) }.map { $0["instanceId"] })
    }

    private static func name(of interface: AWSAnswer) -> String {
        let user = [interface["attachment", "instanceId"], interface["description"]].first { !$0.isEmpty }
        return "\(interface["networkInterfaceId"]) (\(user ?? "no description"))"
    }
}
