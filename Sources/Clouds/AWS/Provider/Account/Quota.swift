// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// A limit on the resources of a kind in one region of an account.
struct Quota: Sendable {
    static let all = [
        Self(kind: VPC.kind, title: "VPCs", service: "vpc", code: "L-F678F1CE"),
        Self(kind: ElasticIP.kind, title: "Elastic IPs", service: "ec2", code: "L-0263D0A3"),
    ]
    /// What AWS gives every account, so that the quota is not worth a call below it.
    private static let initial = 5

    let kind: String
    let title: String
    /// As Service Quotas knows it.
    let service: String
    let code: String

    /// Why some more do not fit, and the command that asks for room; `nil` if they do.
    func excess(adding added: Int, in account: String, _ client: AWSClient) async throws -> AccountSurvey.Lack? {
        guard added > 0 else { return nil }
        let used = try await usage(by: account, client)
        guard used + added > Self.initial else { return nil }
        guard let limit = try await Self.value(code, of: service, client), used + added > limit
        else { return nil }
        return AccountSurvey.Lack(
            "\(client.region) has \(used) of the \(limit) \(title) that its quota allows, and the plan adds \(added)",
            commands: [Self.request(for: used + added, of: code, service: service, in: client.region)]
        )
    }

    static func request(for value: Int, of code: String, service: String, in region: String) -> String {
        "aws service-quotas request-service-quota-increase --region \(region) --service-code \(service)"
            + " --quota-code \(code) --desired-value \(value)"
    }

    static func value(_ id: String, of service: String, _ client: AWSClient) async throws -> Int? {
        let query: JSONValue = ["ServiceCode": .string(service), "QuotaCode": .string(id)]
        let answer = try await client.json(.quotas, "GetServiceQuota", query)
        return answer["Quota"]?["Value"]?.scalarText.flatMap { Double($0) }.flatMap { Int(exactly: $0) }
    }

    /// Leaves out what may not count: VPCs that others share, and addresses of own pools, of services and of Local Zones.
    private func usage(by account: String, _ client: AWSClient) async throws -> Int {
        if kind == VPC.kind {
            let networks = try await client.list("vpcSet", .ec2, "DescribeVpcs", [:])
            return networks.filter { $0["ownerId"] == account }.count
        }
        let addresses = try await client.list("addressesSet", .ec2, "DescribeAddresses", [:])
        let counted = addresses.filter { address in
            let (pool, place) = (address["publicIpv4Pool"], address["networkBorderGroup"])
            let isOrdinary = (pool.isEmpty || pool == "amazon") && (place.isEmpty || place == client.region)
            return isOrdinary && address["serviceManaged"].isEmpty
        }
        return counted.count
    }
}
