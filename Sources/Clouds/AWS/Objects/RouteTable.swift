// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core

/// The routes of the subnet, with a default route to the internet gateway.
struct RouteTable: AWSObject {
    static let kind = "route-table"
    static let everywhere = "0.0.0.0/0"

    let name: String
    let vpc: String
    /// `nil` without a default route.
    let gateway: String?
    /// `nil` until it is associated.
    let subnet: String?
    let tags: Tags
    var id = ""
    var associations: [String] = []

    var attributes: [String: AttributeValue] {
        [
            "vpc": VPC.reference(vpc), "gateway": gateway.map(InternetGateway.reference),
            "subnet": subnet.map(Subnet.reference), "tags": tags.attribute,
        ].compactMapValues(\.self)
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        let listed = try await account.tagged(kind, "routeTableSet", "DescribeRouteTables", id: "routeTableId")
        for (name, id, found) in listed {
            let associations = found.list("associationSet").filter { !$0["subnetId"].isEmpty }
            var gateway = found.list("routeSet").first { $0["destinationCidrBlock"] == everywhere }?["gatewayId"]
            if let id = gateway { gateway = await account.name(of: id) }
            var subnet = associations.first?["subnetId"]
            if let id = subnet { subnet = await account.name(of: id) }
            let vpc = await account.name(of: found["vpcId"])
            var table = Self(name: name, vpc: vpc, gateway: gateway, subnet: subnet, tags: Tags(found.tags), id: id)
            table.associations = associations.map { $0["routeTableAssociationId"] }
            all.append(table)
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        var id = JSONValue.string(found?.id ?? "")
        if let found {
            try await account.retag(found.id, from: found.tags, to: tags)
        } else {
            let vpc = try await account.id(of: VPC.kind, vpc)
            let made = try await account.create("route-table", "CreateRouteTable", ["VpcId": vpc], tags: tags)
            id = .string(made["routeTable", "routeTableId"])
        }
        if changed.contains("gateway"), let gateway {
            let gateway = try await account.id(of: InternetGateway.kind, gateway)
            try await account.ec2(
                found?.gateway == nil ? "CreateRoute" : "ReplaceRoute",
                ["RouteTableId": id, "DestinationCidrBlock": .string(Self.everywhere), "GatewayId": gateway]
            )
        }
        if changed.contains("subnet"), let subnet {
            let subnet = try await account.id(of: Subnet.kind, subnet)
            try await account.ec2("AssociateRouteTable", ["RouteTableId": id, "SubnetId": subnet])
        }
    }

    func remove(in account: AWSAccount) async throws {
        for association in associations {
            try await account.client.unlessAbsent {
                try await $0.call(.ec2, "DisassociateRouteTable", ["AssociationId": .string(association)])
            }
        }
        try await account.ec2("DeleteRouteTable", ["RouteTableId": .string(id)])
    }
}
