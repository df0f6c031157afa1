// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// The routes of some subnets, with a default route; other routes are left alone.
struct RouteTable: AWSObject, Tagged {
    /// Where the default route leads.
    enum Exit: Sendable {
        case internet(Link<InternetGateway>)
        case nat(Link<NATGateway>)
        case transit(id: String)
        /// An instance that translates addresses.
        case instance(id: String)

        var attribute: AttributeValue {
            switch self {
            case .internet(let gateway): gateway.attribute
            case .nat(let gateway): gateway.attribute
            case .transit(let id), .instance(let id): .text(id)
            }
        }
    }

    static let kind = "route-table"
    /// The tag with `public`, or with `private-` and the zone.
    static let roleTag = "kubernetes.io/kops/role"
    static let everywhere = "0.0.0.0/0"

    let name: String
    let vpc: Link<VPC>
    /// `nil` without a default route.
    let exit: Exit?
    /// The names of the cluster's own subnets that use it.
    var subnets: Set<String>
    var tags: Tags
    var id = ""
    /// The IDs of the associations, by the name of the subnet, or by its ID if it is somebody else's.
    var associations: [String: String] = [:]
    /// The routes that it was found with.
    var routes: [AWSAnswer] = []
    /// The destinations of its ``AdditionalRoute``s.
    var marks: Set<String> = []

    var attributes: [String: AttributeValue] {
        [
            "vpc": vpc.attribute, "gateway": exit?.attribute, "subnets": .list(subnets.sorted().map(Subnet.reference)),
            "tags": tags.attribute,
        ].compactMapValues(\.self)
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        let listed = try await account.tagged(kind, "routeTableSet", "DescribeRouteTables", id: "routeTableId")
        for (name, id, found) in listed {
            var (subnets, associations) = (Set<String>(), [String: String]())
            for association in found.list("associationSet") where !association["subnetId"].isEmpty {
                let subnet = await account.name(of: association["subnetId"])
                associations[subnet] = association["routeTableAssociationId"]
                if subnet != association["subnetId"] { subnets.insert(subnet) }
            }
            all.append(
                Self(
                    name: name,
                    vpc: await account.link(to: found["vpcId"]),
                    exit: await exit(of: found, in: account),
                    subnets: subnets,
                    tags: Mark.route.others(in: found.tags),
                    id: id,
                    associations: associations,
                    routes: found.list("routeSet"),
                    marks: Mark.route.names(in: found.tags)
                )
            )
        }
        return all
    }

    func route(to network: String) -> AWSAnswer? {
        routes.first { $0["destinationCidrBlock"] == network || $0["destinationIpv6CidrBlock"] == network }
    }

    private static func exit(of table: AWSAnswer, in account: AWSAccount) async -> Exit? {
        guard let route = table.list("routeSet").first(where: { $0["destinationCidrBlock"] == everywhere }) else {
            return nil
        }
        if !route["natGatewayId"].isEmpty { return .nat(await account.link(to: route["natGatewayId"])) }
        if !route["instanceId"].isEmpty { return .instance(id: route["instanceId"]) }
        if !route["transitGatewayId"].isEmpty { return .transit(id: route["transitGatewayId"]) }
        return .internet(await account.link(to: route["gatewayId"]))
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        var id = JSONValue.string(found?.id ?? "")
        if let found {
            try await account.retag(found.id, from: found.tags, to: tags)
            try await found.disassociate(found.subnets.subtracting(subnets), in: account)
        } else {
            let vpc = try await vpc.id(in: account)
            let made = try await account.create("route-table", "CreateRouteTable", ["VpcId": vpc], tags: tags)
            id = .string(made["routeTable", "routeTableId"])
        }
        if changed.contains("gateway"), let exit {
            var route: JSONValue = ["RouteTableId": id, "DestinationCidrBlock": .string(Self.everywhere)]
            switch exit {
            case .internet(let gateway): route["GatewayId"] = try await gateway.id(in: account)
            case .nat(let gateway): route["NatGatewayId"] = try await gateway.id(in: account)
            case .transit(let gateway): route["TransitGatewayId"] = .string(gateway)
            case .instance(let instance): route["InstanceId"] = .string(instance)
            }
            try await account.ec2(found?.exit == nil ? "CreateRoute" : "ReplaceRoute", route)
        }
        for subnet in subnets.subtracting(found?.subnets ?? []).sorted() {
            let subnet = try await account.id(of: Subnet.kind, subnet)
            try await account.ec2("AssociateRouteTable", ["RouteTableId": id, "SubnetId": subnet])
        }
    }

    /// Throws if deleting this found table would change the routes of somebody else's subnet.
    func requireOwnSubnets() throws {
        if let other = associations.keys.filter({ !subnets.contains($0) }).min() {
            let hint = "associate that subnet with another route table, and try again"
            throw Failure(.permanent, code: "aws-in-use", "somebody else's \(other) uses \(reference)", hint: hint)
        }
    }

    func remove(in account: AWSAccount) async throws {
        try requireOwnSubnets()
        try await disassociate(subnets, in: account)
        try await account.ec2("DeleteRouteTable", ["RouteTableId": .string(id)])
    }

    private func disassociate(_ subnets: Set<String>, in account: AWSAccount) async throws {
        for association in subnets.sorted().compactMap({ associations[$0] }) {
            try await account.client.unlessAbsent {
                try await $0.call(.ec2, "DisassociateRouteTable", ["AssociationId": .string(association)])
            }
        }
    }
}
