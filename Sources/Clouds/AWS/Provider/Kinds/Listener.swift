// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// Passes the connections to one port of a load balancer on to a target group.
struct Listener: AWSObject {
    static let kind = "listener"
    static let immutable: Set = ["load-balancer", "target-group"]

    /// How a listener terminates TLS.
    struct TLS: Sendable {
        /// That of the API of AWS, and of kops.
        static let defaultPolicy = "ELBSecurityPolicy-2016-08"

        let certificate: String
        let policy: String
    }

    let balancer: String
    let port: Int
    let target: Link<TargetGroup>
    /// Comes and goes with the target group, and so by replacement.
    var tls: TLS?
    var id = ""

    var name: String { "\(balancer)-\(port)" }

    var attributes: [String: AttributeValue] {
        var all = ["load-balancer": LoadBalancer.reference(balancer), "target-group": target.attribute]
        all["protocol"] = .text(tls == nil ? "TCP" : "TLS")
        all["certificate"] = tls.map { AttributeValue.text($0.certificate) }
        all["policy"] = tls.map { AttributeValue.text($0.policy) }
        return all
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
                var listener = Self(
                    balancer: balancer,
                    port: Int(found["Port"]) ?? 0,
                    target: target,
                    id: found["ListenerArn"]
                )
                if found["Protocol"] == "TLS" {
                    let certificate = found.list("Certificates").first?["CertificateArn"] ?? ""
                    listener.tls = TLS(certificate: certificate, policy: found["SslPolicy"])
                }
                all.append(listener)
            }
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let parameters = definition(
            balancer: try await account.id(of: LoadBalancer.kind, balancer),
            target: try await target.id(in: account)
        )
        guard let found else {
            try await account.balancing("CreateListener", parameters)
            return
        }
        var members: [String: JSONValue] = parameters.object ?? [:]
        members.removeValue(forKey: "LoadBalancerArn")
        members["ListenerArn"] = .string(found.id)
        try await account.balancing("ModifyListener", .object(members))
    }

    /// What the call and CloudFormation spell alike.
    func definition(balancer: JSONValue, target: JSONValue) -> JSONValue {
        var definition: JSONValue = [
            "LoadBalancerArn": balancer, "Protocol": "TCP", "Port": .int(port),
            "DefaultActions": [["Type": "forward", "TargetGroupArn": target]],
        ]
        guard let tls else { return definition }
        definition["Protocol"] = .string("TLS")
        definition["SslPolicy"] = .string(tls.policy)
        definition["Certificates"] = .array([.object(["CertificateArn": .string(tls.certificate)])])
        return definition
    }

    func remove(in account: AWSAccount) async throws {
        try await account.balancing("DeleteListener", ["ListenerArn": .string(id)])
    }
}
