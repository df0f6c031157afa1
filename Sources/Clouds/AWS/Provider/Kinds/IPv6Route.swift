// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// A route table's default route for IPv6.
struct IPv6Route: AWSObject {
    /// Where it leads.
    enum Exit: Sendable {
        case internet(Link<InternetGateway>)
        case egressOnly(Link<EgressOnlyGateway>)
    }

    static let kind = "ipv6-route"
    static let everywhere = "::/0"

    /// The route table's name.
    let name: String
    let exit: Exit

    /// Both gateways have the cluster's name, so each has an attribute of its own.
    var attributes: [String: AttributeValue] {
        switch exit {
        case .internet(let gateway): ["table": RouteTable.reference(name), "gateway": gateway.attribute]
        case .egressOnly(let gateway): ["table": RouteTable.reference(name), "egress-only-gateway": gateway.attribute]
        }
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        await all(of: try await RouteTable.all(in: account), in: account)
    }

    static func all(of tables: [RouteTable], in account: AWSAccount) async -> [Self] {
        var all: [Self] = []
        for table in tables {
            guard let route = table.routes.first(where: { $0["destinationIpv6CidrBlock"] == everywhere }) else {
                continue
            }
            all.append(Self(name: table.name, exit: await exit(of: route, in: account)))
        }
        return all
    }

    private static func exit(of route: AWSAnswer, in account: AWSAccount) async -> Exit {
        let egressOnly = route["egressOnlyInternetGatewayId"]
        if !egressOnly.isEmpty { return .egressOnly(await account.link(to: egressOnly)) }
        return .internet(await account.link(to: route["gatewayId"]))
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        var route = try await destination(in: account)
        switch exit {
        case .internet(let gateway): route["GatewayId"] = try await gateway.id(in: account)
        case .egressOnly(let gateway): route["EgressOnlyInternetGatewayId"] = try await gateway.id(in: account)
        }
        try await account.ec2(found == nil ? "CreateRoute" : "ReplaceRoute", route)
    }

    func remove(in account: AWSAccount) async throws {
        let route = try await destination(in: account)
        try await account.ec2("DeleteRoute", route)
    }

    private func destination(in account: AWSAccount) async throws -> JSONValue {
        let table = try await account.id(of: RouteTable.kind, name)
        return ["RouteTableId": table, "DestinationIpv6CidrBlock": .string(Self.everywhere)]
    }
}
