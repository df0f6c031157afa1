// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// The attributes of a ``LoadBalancer``; deleting them restores those of a new one.
struct BalancerSettings: AWSObject {
    static let kind = "load-balancer-settings"
    static let immutable: Set = ["load-balancer"]
    /// Marks a load balancer that has them, so that no other costs a call.
    static let tag = "kopslite.io/settings"

    /// That of the load balancer.
    let name: String
    var crossesZones = false
    var log: (bucket: String, prefix: String)?

    var attributes: [String: AttributeValue] {
        let place: String = log.map { "s3://\($0.bucket)/\($0.prefix)" } ?? "none"
        return [
            "load-balancer": LoadBalancer.reference(name), "cross-zone": .text("\(crossesZones)"),
            "access-log": .text(place),
        ]
    }

    /// What the call and CloudFormation spell alike.
    var definition: JSONValue {
        var values: [String: String] = [
            "load_balancing.cross_zone.enabled": "\(crossesZones)", "access_logs.s3.enabled": "\(log != nil)",
        ]
        values["access_logs.s3.bucket"] = log?.bucket
        values["access_logs.s3.prefix"] = log?.prefix
        return Tags(values).list()
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await all(of: LoadBalancer.all(in: account), in: account)
    }

    static func all(of balancers: [LoadBalancer], in account: AWSAccount) async throws -> [Self] {
        var all: [Self] = []
        for balancer in balancers where balancer.isMarked && !account.isForDeletion {
            let query: JSONValue = ["LoadBalancerArn": .string(balancer.id)]
            let listed = try await account.details("DescribeLoadBalancerAttributes", query).list("Attributes")
            func value(_ key: String) -> String { listed.first { $0["Key"] == key }?["Value"] ?? "" }
            var found = Self(name: balancer.name, crossesZones: value("load_balancing.cross_zone.enabled") == "true")
            if value("access_logs.s3.enabled") == "true" {
                found.log = (value("access_logs.s3.bucket"), value("access_logs.s3.prefix"))
            }
            all.append(found)
        }
        return all
    }

    /// The mark comes first and goes last, so that an interrupted update leaves nothing unseen.
    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        let id = try await account.id(of: LoadBalancer.kind, name)
        if found == nil {
            try await account.balancing("AddTags", ["ResourceArns": [id], "Tags": Tags([Self.tag: "true"]).list()])
        }
        try await account.balancing("ModifyLoadBalancerAttributes", ["LoadBalancerArn": id, "Attributes": definition])
    }

    func remove(in account: AWSAccount) async throws {
        try await Self(name: name).put([], over: self, in: account)
        let id = try await account.id(of: LoadBalancer.kind, name)
        try await account.balancing("RemoveTags", ["ResourceArns": [id], "TagKeys": [.string(Self.tag)]])
    }
}
