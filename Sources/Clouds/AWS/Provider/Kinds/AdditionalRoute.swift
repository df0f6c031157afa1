// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// A route that a subnet's spec declares, known by a ``Mark`` on its table; those of others stay.
struct AdditionalRoute: AWSObject {
    static let kind = "route"

    /// The route table's name.
    let table: String
    /// An IPv4 or IPv6 network.
    let destination: String
    /// An ID; `nil` if only the mark was found.
    let target: String?
    /// The name of the block without which the VPC takes no route for IPv6.
    var ipv6Block: String?

    var name: String { "\(table)/\(destination)" }
    var isComplete: Bool { target != nil }
    var isIPv6: Bool { destination.contains(":") }
    var targetKind: RouteSpec.Kind? { target.flatMap { RouteSpec.Kind(ofID: $0) } }

    var attributes: [String: AttributeValue] {
        var all: [String: AttributeValue] = ["table": RouteTable.reference(table)]
        if let target { all["target"] = .text(target) }
        return all
    }

    static func all(in account: AWSAccount) async throws -> [Self] { all(of: try await RouteTable.all(in: account)) }

    static func all(of tables: [RouteTable]) -> [Self] {
        var all: [Self] = []
        for table in tables {
            for destination in table.marks.sorted() {
                let target: String? = table.route(to: destination).map { Self.target(of: $0) }
                all.append(Self(table: table.name, destination: destination, target: target))
            }
        }
        return all
    }

    private static func target(of route: AWSAnswer) -> String {
        let members = [
            "vpcPeeringConnectionId", "transitGatewayId", "natGatewayId", "gatewayId", "egressOnlyInternetGatewayId",
            "instanceId", "networkInterfaceId",
        ]
        let ids: [String] = members.map { route[$0] }
        return ids.first { !$0.isEmpty } ?? "unknown"
    }

    /// The route in a table, as calls and CloudFormation take it.
    func parameters(in table: JSONValue) -> JSONValue {
        var route = key(in: table)
        guard let target, let targetKind else { return route }
        let member: String =
            switch targetKind {
            case .peering: "VpcPeeringConnectionId"
            case .transit: "TransitGatewayId"
            case .nat: "NatGatewayId"
            case .internet: "GatewayId"
            case .egressOnly: "EgressOnlyInternetGatewayId"
            case .instance: "InstanceId"
            }
        route[member] = .string(target)
        return route
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let id = try await account.id(of: RouteTable.kind, table)
        if found == nil { try await Mark.route.set(destination, on: id, in: account) }
        var exists = found?.target != nil
        // kops marks none of its routes.
        if !exists, account.adoptsFromKops {
            exists = try await RouteTable.all(in: account).first { $0.name == table }?.route(to: destination) != nil
        }
        try await account.ec2(exists ? "ReplaceRoute" : "CreateRoute", parameters(in: id))
    }

    func remove(in account: AWSAccount) async throws {
        let id = try await account.id(of: RouteTable.kind, table)
        let route = key(in: id)
        try await account.client.unlessAbsent { try await $0.call(.ec2, "DeleteRoute", route) }
        try await Mark.route.remove(destination, from: id, in: account)
    }

    private func key(in table: JSONValue) -> JSONValue {
        let member = isIPv6 ? "DestinationIpv6CidrBlock" : "DestinationCidrBlock"
        return .object(["RouteTableId": table, member: .string(destination)])
    }
}
