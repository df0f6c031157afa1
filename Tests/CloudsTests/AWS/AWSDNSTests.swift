// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Core
import Discovery
import Platform
import TestSupport
import Testing

@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting
@testable import Keys

/// The names that control planes keep in Route 53.
struct AWSDNSTests {
    @Test(.tier(.aws)) func contract() async throws {
        try await AWSBench.run { bench in
            let contract = DNSZoneContract(
                zone: Route53Zone(
                    id: try await bench.createHostedZone("example.com"),
                    name: "example.com",
                    client: bench.client
                )
            )
            try await contract.checkChanges()
            try await contract.checkOwnership()
        }
    }

    @Test(
        "a zone needs no load balancer, only control planes may change it, and its records end with their use",
        .tier(.aws),
        arguments: ["unset cluster spec.dnsZone", "delete cluster --yes"]
    )
    func life(ending: String) async throws {
        try await AWSBench.run { bench in
            let id = try await bench.createHostedZone("example.com")
            try await bench.succeed("create cluster --zones us-east-1c --dns-zone example.com")
            try await bench.converge()
            #expect(try await !bench.left().joined().contains("loadbalancer"))
            for (role, isAllowed) in [("masters", true), ("nodes", false)] {
                let names = try await bench.client.call(
                    .iam,
                    "ListRolePolicies",
                    ["RoleName": "\(role).demo.example.com"]
                ).list("PolicyNames")
                let policy = try await bench.client.call(
                    .iam,
                    "GetRolePolicy",
                    ["RoleName": "\(role).demo.example.com", "PolicyName": .string(names[0].text)]
                ).part("PolicyDocument").document
                #expect(
                    policy.contains("route53") == isAllowed
                        && policy.replacing("\\", with: "").contains("hostedzone/\(id)") == isAllowed
                )
            }
            let zone = try #require(
                try await ClusterZone(of: "demo.example.com", in: ClusterRepository(store: bench.store), bench)
            )
            let records = try await zone.records()
            try await records.converge(to: ["api.demo.example.com": ["192.0.2.1"]])
            #expect(try await bench.succeed("delete cluster").contains(/dns-record\s+api.demo.example.com/))
            try await bench.succeed(ending)
            if ending.hasPrefix("unset") {
                #expect(try await bench.succeed("update cluster").contains("dns-records/example.com"))
                try await bench.converge()
            }
            #expect(try await records.addresses(including: ["api.demo.example.com"]) == [:])
        }
    }

    @Test func aLoadBalancerBesideAZoneTakesItsSettings() async throws {
        let spec = try await AWSBench(endpoint: "http://127.0.0.1:1").succeed(
            "create cluster --zones us-east-1c --dns-zone example.com --api-loadbalancer-type public --set spec.api.loadBalancer.crossZoneLoadBalancing=true --dry-run -o yaml"
        )
        #expect(spec.contains("crossZoneLoadBalancing: true") && spec.contains("type: Public"))
    }
}
