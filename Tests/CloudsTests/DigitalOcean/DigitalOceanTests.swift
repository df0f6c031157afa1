// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import NodeTesting
import ObjectStores
import StateStore
import Testing

@testable import CloudObjects
@testable import CommandTesting
@testable import DigitalOceanProvider
@testable import Operations

extension TicketJudge {
    static let digitalOcean = TicketJudge(
        testDescription: "digitalocean",
        server: { python("Tests/servers/digitalocean") },
        variables: { ["DIGITALOCEAN_API_URL": $0, "DIGITALOCEAN_ACCESS_TOKEN": "operator"] },
        options: "--cloud digitalocean --zones nyc1 --image debian-12-x64",
        everything:
            "--api-loadbalancer-type public --dns-zone example.com --ssh-public-key key --admin-access 192.0.2.0/24 --ssh-access ::/0",
        hardships: ["pageSize": 4, "rateLimitEvery": 23],
        identify: byPath,
        userData: { $0["user_data"]?.string },
        destroy: { bench, path in
            try await bench.account().call("DELETE", path)
            try await bench.fake("settle", [:])
        },
        addOthers: { bench in
            let volume: JSONValue = [
                "name": "theirs", "size_gigabytes": 1, "region": "nyc1",
                "description": "kopslite demo.example.org a.etcd-main", "tags": ["kopslite:demo_example_com_theirs"],
            ]
            try await bench.account().call("POST", "volumes", body: volume)
            return "theirs"
        },
        drifts: { bench in
            [
                ("vpcs", "/name", "other"), ("firewalls", "/inbound_rules", []), ("firewalls", "/outbound_rules", []),
                ("load_balancers", "/health_check/port", 80), ("load_balancers", "/firewall/allow", []),
                ("domains", "/data", "192.0.2.1"),
            ].map { (kind: String, pointer: String, value: JSONValue) in
                Drift(name: kind + pointer) {
                    let path = try #require(await bench.all().first { $0.hasPrefix(kind) && $1["type"] != "TXT" }?.key)
                    try await bench.fake("edit", ["path": .string(path), "pointer": .string(pointer), "value": value])
                }
            }
        }
    )
}

extension TicketBench {
    fileprivate func account() async throws -> DigitalOceanAccount {
        try await #require(cloud() as? DigitalOceanCloud).connect(to: CloudWorld.cluster)
    }
}

struct DigitalOceanTests {
    /// Without the corpus, the fake has no description, and the other tests pass without that check.
    @Test(.enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
    func callsAreCheckedAgainstTheOpenAPIDescription() async throws {
        try await TicketBench.run(.digitalOcean) { bench in
            try await bench.declare()
            try await bench.account().call("POST", "tags", body: ["name": "a", "nmae": "a"])
            #expect(try await "\(bench.fake("complaints"))".contains("nmae"))
            try await bench.fake("reset", [:])
        }
    }

    @Test func whatDoesNotExistIsNamed() async throws {
        try await TicketBench.run(.digitalOcean) { plain in
            var bench = plain
            for (options, words) in [
                ("--node-size s9", "spec.machineType: nyc1 has no size s9"),
                ("--node-image arch", "spec.image: there is no image arch"),
                ("--dns-zone demo.example.com", "has no domain"), ("--network-cidr 10.116.0.0/20", "cannot write vpc/"),
            ] {
                let said = try await bench.refusal(options)
                #expect(said.contains(words))
            }
            try await bench.declare()
            bench.world.variables["DIGITALOCEAN_ACCESS_TOKEN"] = "expired"
            #expect(await bench.world.refusal(of: "update cluster").contains("check that the token"))
        }
    }

    @Test func aRerunConvergesAfterALimitAndAnErrorAndPydoSeesItAll() async throws {
        try await TicketBench.run(.digitalOcean) { bench in
            try await bench.world.run(
                "create cluster \(bench.options) --control-plane-count 3 --dns-zone example.com --set spec.api.dns={} --unset spec.api.loadBalancer"
            )
            try await bench.fake("settings", ["dropletLimit": 1])
            #expect(await bench.world.refusal(of: "update cluster --yes").contains("limit"))
            try await bench.fake("settings", ["dropletLimit": 9, "failDroplets": 1])
            #expect(await bench.world.refusal(of: "update cluster --yes").contains("its launch has failed"))
            try await bench.converge()
            let tag = try #require(await bench.objects().first { $0.contains(":nodes-1:") })
            try await bench.account().call("DELETE", tag)
            #expect(try await bench.plan() == [])
            let client = TicketJudge.python("Tests/CloudsTests/DigitalOcean/other-clients") + [bench.endpoint]
            #expect(try await TicketBench.output(of: client).contains("nodes-2.demo.example.com"))
            _ = try await TicketBench.output(of: client + ["--delete"])
            #expect(try await bench.objects() == [])
        }
    }
}
