// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core

/// Passes the connections to one port of a load balancer on to a target group.
struct Listener: AWSObject {
    static let kind = "listener"
    static let immutable: Set = ["load-balancer", "target-group"]

    let balancer: String
    let port: Int
    let target: Link<TargetGroup>
    var id = ""

    var name: String { "\(balancer)-\(port)" }

    var attributes: [String: AttributeValue] {
        ["load-balancer": LoadBalancer.reference(balancer), "target-group": target.attribute]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await all(of: LoadBalancer.all(in: account).map(\.name), in: account)
    }

    func current(in account: AWSAccount) async throws -> Self? {
        try await Self.all(of: [balancer], in: account).first { $0.port == port }
    }

    static func all(of balancers: [String], in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for balancer in balancers {
            let query: JSONValue = ["LoadBalancerArn": try await account.id(of: LoadBalancer.kind, balancer)]
            for found in try await account.details("DescribeListeners", query).list("Listeners") {
                let target: Link<TargetGroup> = await account.link(
                    to: found.list("DefaultActions").first?["TargetGroupArn"] ?? ""
                )
                all.append(
                    Self(balancer: balancer, port: Int(found["Port"]) ?? 0, target: target, id: found["ListenerArn"])
                )
            }
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let parameters = definition(
            balancer: try await account.id(of: LoadBalancer.kind, balancer),
            target: try await target.id(in: account)
        )
        try await account.balancing("CreateListener", parameters)
    }

    /// What the call and CloudFormation spell alike.
    func definition(balancer: JSONValue, target: JSONValue) -> JSONValue {
        [
            "LoadBalancerArn": balancer, "Protocol": "TCP", "Port": .int(port),
            "DefaultActions": [["Type": "forward", "TargetGroupArn": target]],
        ]
    }

    func remove(in account: AWSAccount) async throws {
        try await account.balancing("DeleteListener", ["ListenerArn": .string(id)])
    }
}
