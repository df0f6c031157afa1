// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// Security groups of others in the place of a cluster's own, against moto.
struct AWSOverrideTests {
    private static let theirs = ["tcp:22 from 192.0.2.0/24", "tcp:80 from 192.0.2.0/24"]

    @Test("somebody else's groups get the cluster's rules, and keep their own", .tier(.aws)) func life() async throws {
        try await AWSBench.run { bench in
            let (vpc, _, _) = try await bench.createNetwork()
            let workers = try await Self.createGroup("workers", in: vpc, bench)
            let api = try await Self.createGroup("api", in: vpc, bench)
            let before = try await bench.networks()
            try await bench.succeed(
                "create cluster --zones us-east-1a --network-id \(vpc) --network-cidr 10.0.0.0/16"
                    + " --api-loadbalancer-type public --ssh-access 192.0.2.0/24"
            )
            try await bench.succeed("set ig nodes spec.securityGroupOverride=sg-0123456789abcdef0")
            let refused = await bench.run("update cluster --yes").exited(1)
            #expect(refused.notes.contains("nodes: spec.securityGroupOverride: \(vpc) has no"), "\(refused.text)")

            try await bench.succeed("set ig nodes spec.securityGroupOverride=\(workers)")
            try await bench.succeed("set cluster spec.api.loadBalancer.securityGroupOverride=\(api)")
            try await Self.expectRefusalOfNeighborsRule(in: api, bench)
            try await bench.lintTemplate()
            try await bench.converge()
            #expect(try await Self.rules(of: workers, bench).contains("all from \(workers)"))
            #expect(try await Self.rules(of: api, bench).contains("tcp:443 from 0.0.0.0/0"))

            try await bench.succeed("unset cluster spec.api.loadBalancer.securityGroupOverride")
            try await bench.converge()
            #expect(try await Self.rules(of: api, bench) == Self.theirs)

            try await bench.succeed("delete cluster --yes")
            #expect(try await Self.rules(of: workers, bench) == Self.theirs)
            #expect(try await bench.networks() == before)
        }
    }

    @Test("a machine keeps its role's rules in the group that it was launched with") func transition() {
        // The workers are to have sg-a, and the control plane its own group.
        func standIns(with groups: Set<String>, as firewall: String) -> [String: Set<String>] {
            var overrides = FirewallOverrides(standIns: ["nodes": ["sg-a"]])
            overrides.keep(["sg-a", "sg-b"], for: [FirewallOverrides.Machine(firewall: firewall, groups: groups)])
            return overrides.standIns
        }
        let declared: [String: Set<String>] = ["nodes": ["sg-a"]]
        let shared: [String: Set<String>] = ["nodes": ["sg-a"], "masters": ["sg-a"]]
        let former: [String: Set<String>] = ["nodes": ["sg-a"], "masters": ["sg-b"]]
        #expect(standIns(with: ["sg-a"], as: "masters") == shared)
        #expect(standIns(with: ["sg-b"], as: "masters") == former)
        #expect(standIns(with: ["sg-a", "sg-b"], as: "masters") == former)
        #expect(standIns(with: ["masters", "sg-b"], as: "masters") == declared)
        #expect(standIns(with: ["sg-a", "sg-b"], as: "nodes") == declared)
    }

    private static func expectRefusalOfNeighborsRule(in id: String, _ bench: AWSBench) async throws {
        let account = AWSAccount(client: bench.client, cluster: "other.example.com")
        let rule = Ingress.Rule(transport: "tcp", from: 443, to: 443, source: .network("0.0.0.0/0"))
        let ingress = SharedIngress(name: id, rules: [rule], cluster: "other.example.com").ingress
        try await ingress.put([], over: nil, in: account)
        let refused = await bench.run("update cluster").exited(1)
        #expect(refused.notes.contains("tcp:443 from 0.0.0.0/0 from another cluster"), "\(refused.text)")
        try await ingress.remove(in: account)
    }

    /// A group with a rule that the cluster needs too, and one that it does not.
    private static func createGroup(_ name: String, in vpc: String, _ bench: AWSBench) async throws -> String {
        let group: JSONValue = ["VpcId": .string(vpc), "GroupName": .string(name), "GroupDescription": "theirs"]
        let id = try await bench.client.call(.ec2, "CreateSecurityGroup", group)["groupId"]
        let rules = [22, 80].map { Ingress.Rule(transport: "tcp", from: $0, to: $0, source: .network("192.0.2.0/24")) }
        let account = AWSAccount(client: bench.client, cluster: "other.example.com")
        try await Ingress(name: id, rules: Set(rules)).put([], over: nil, in: account)
        return id
    }

    private static func rules(of id: String, _ bench: AWSBench) async throws -> [String] {
        let account = AWSAccount(client: bench.client, cluster: "other.example.com")
        let groups = try await SharedIngress.groups([id], in: account)
        let permissions = groups[id]?.list("ipPermissions") ?? []
        let rules = await Ingress.rules(in: permissions, in: account) { _ in true }
        return rules.map { "\($0.attribute)" }.sorted()
    }
}
