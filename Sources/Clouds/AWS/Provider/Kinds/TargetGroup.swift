// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The machines behind a load balancer, which their autoscaling groups register.
struct TargetGroup: AWSObject, Tagged {
    static let kind = "target-group"
    /// Two checks, ten seconds apart, decide whether a machine gets connections.
    static let healthCheck = (interval: 10, timeout: 5, threshold: 2)
    /// In seconds; by default, a terminated control plane would hold on to etcd's volumes for five minutes.
    static let drainTime = 30
    static let standardSettings = [
        "deregistration_delay.timeout_seconds": "\(drainTime)",
        "deregistration_delay.connection_termination.enabled": "true",
    ]

    static let standardChecks: [String: JSONValue] = [
        "HealthCheckProtocol": "TCP", "HealthCheckIntervalSeconds": .int(healthCheck.interval),
        "HealthCheckTimeoutSeconds": .int(healthCheck.timeout), "HealthyThresholdCount": .int(healthCheck.threshold),
        "UnhealthyThresholdCount": .int(healthCheck.threshold),
    ]

    let name: String
    let vpc: Link<VPC>
    let port: Int
    var tags: Tags
    /// Not compared, since the name decides it.
    var transport = "TCP"
    var settings = Self.standardSettings
    /// How machines are checked, by the names in the API.
    var checks = Self.standardChecks.mapValues { $0.scalarText ?? "" }
    var id = ""

    var attributes: [String: AttributeValue] {
        [
            "vpc": vpc.attribute, "port": .text("\(port)"), "settings": .map(settings.mapValues(AttributeValue.text)),
            "health-check": .map(checks.mapValues(AttributeValue.text)),
            "tags": tags.attribute,
        ]
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await named(BalancedService.targetGroups(of: account.names.cluster), in: account)
    }

    /// Each group costs a call, so with the other one the number of calls would depend on which was created first.
    func current(in account: AWSAccount) async throws -> Self? { try await Self.named([name], in: account).first }

    private static func named(_ names: [String], in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for (name, id, found, tags) in try await account.balancing(Self.self, "TargetGroup", named: names) {
            var settings: [(String, String)] = []
            if !account.isForDeletion {
                settings = try await account.details("DescribeTargetGroupAttributes", ["TargetGroupArn": .string(id)])
                    .list("Attributes").map { ($0["Key"], $0["Value"]) }.filter { standardSettings[$0.0] != nil }
            }
            all.append(
                Self(
                    name: name,
                    vpc: await account.link(to: found["VpcId"]),
                    port: Int(found["Port"]) ?? 0,
                    tags: tags,
                    settings: Dictionary(settings) { $1 },
                    checks: standardChecks.keys.reduce(into: [:]) { $0[$1] = found[$1] },
                    id: id
                )
            )
        }
        return all
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        var id = found?.id ?? ""
        if let found {
            try await account.retag(balancing: id, from: found.tags, to: tags)
            if changed.contains("health-check") {
                let check = Self.standardChecks.merging(["TargetGroupArn": .string(id)]) { $1 }
                try await account.balancing("ModifyTargetGroup", .object(check))
            }
        } else {
            var parameters = definition
            parameters["VpcId"] = try await vpc.id(in: account)
            id =
                try await account.balancing("CreateTargetGroup", parameters).list("TargetGroups").first?[
                    "TargetGroupArn"
                ] ?? ""
        }
        guard changed.contains("settings") else { return }
        let parameters: JSONValue = ["TargetGroupArn": .string(id), "Attributes": Tags(settings).list()]
        try await account.balancing("ModifyTargetGroupAttributes", parameters)
    }

    /// What the call and CloudFormation spell alike.
    var definition: JSONValue {
        let own: [String: JSONValue] = [
            "Name": .string(name), "Protocol": .string(transport), "Port": .int(port), "Tags": tags.list(),
        ]
        return .object(own.merging(Self.standardChecks) { $1 })
    }

    func remove(in account: AWSAccount) async throws {
        try await account.balancing("DeleteTargetGroup", ["TargetGroupArn": .string(id)])
    }
}
