// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Core

/// A load balancer of any type in the region, whoever has created it.
struct ListedBalancer {
    let name: String
    /// `nil` for a classic one.
    private let arn: String?
    /// Their IDs.
    let securityGroups: [String]

    private init(_ found: AWSAnswer) {
        name = found["LoadBalancerName"]
        arn = found["LoadBalancerArn"].isEmpty ? nil : found["LoadBalancerArn"]
        securityGroups = found.list("SecurityGroups").map(\.text)
    }

    /// Lists them with two calls.
    static func all(in account: AWSAccount) async throws -> [Self] {
        let client = account.client
        let classic = try await client.list("LoadBalancerDescriptions", .classicBalancing, "DescribeLoadBalancers", [:])
        let others = try await client.list("LoadBalancers", .balancing, "DescribeLoadBalancers", [:])
        return (classic + others).map { Self($0) }
    }

    /// The description of its network interfaces, such as `ELB net/NAME/ID`.
    var interfaceDescription: String {
        guard let arn else { return "ELB \(name)" }
        return "ELB " + arn.split(separator: "/").dropFirst().joined(separator: "/")
    }

    /// Empty if it has just been deleted.
    func tags(in account: AWSAccount) async throws -> [String: String] {
        let service: AWSService = arn == nil ? .classicBalancing : .balancing
        let query = JSONValue.object([arn == nil ? "LoadBalancerNames" : "ResourceArns": .array([.string(arn ?? name)])]
        )
        let described = try await account.client.unlessAbsent { try await $0.call(service, "DescribeTags", query) }
        return described?.list("TagDescriptions").first?.tags ?? [:]
    }
}
