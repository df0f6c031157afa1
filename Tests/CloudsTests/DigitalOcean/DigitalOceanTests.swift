// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import NodeTesting
import ObjectStores
import StateStore
import TestSupport
import Testing

@testable import CloudClients
@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import DigitalOceanProvider

extension TicketJudge {
    static let digitalOcean = TicketJudge(
        testDescription: "digitalocean",
        server: { python("Tests/servers/digitalocean") },
        variables: { ["DIGITALOCEAN_API_URL": $0, "DIGITALOCEAN_ACCESS_TOKEN": "planted-token"] },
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
        use: { bench in
            let account = try await bench.account()
            let droplet = try #require(await bench.all().first { $0.key.hasPrefix("droplets/") }?.value)
            let balancer: JSONValue = [
                "name": "a0f1e2d3c4b5a69788796a5b4c3d2e1f", "region": "nyc1", "vpc_uuid": droplet["vpc_uuid"] ?? .null,
                "droplet_ids": [droplet["id"] ?? .null],
                "forwarding_rules": [
                    ["entry_protocol": "tcp", "entry_port": 80, "target_protocol": "tcp", "target_port": 30080]
                ],
            ]
            try await account.call("POST", "load_balancers", body: balancer)
            let claim: JSONValue = ["name": "pvc-data", "size_gigabytes": 1, "region": "nyc1"]
            let volume = try await account.call("POST", "volumes", body: claim)["volume"]
            return Usage(resources: ["a0f1e2d3c4b5a69788796a5b4c3d2e1f"], volume: volume?.text("id") ?? "")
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
    @Test(.tier(.tickets), .enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
    func callsAreCheckedAgainstTheOpenAPIDescription() async throws {
        try await TicketBench.run(.digitalOcean) { bench in
            try await bench.declare()
            try await bench.account().call("POST", "tags", body: ["name": "a", "nmae": "a"])
            #expect(try await "\(bench.fake("complaints"))".contains("nmae"))
            try await bench.fake("reset", [:])
        }
    }

    @Test(.tier(.tickets)) func whatDoesNotExistIsNamed() async throws {
        try await TicketBench.run(.digitalOcean) { plain in
            var bench = plain
            for (options, words) in [
                ("--node-size s9", "spec.machineType: nyc1 has no size s9"),
                ("--node-image arch", "spec.image: there is no image arch"),
                ("--dns-zone demo.example.com", "has no domain"),
                ("--network-cidr 10.116.0.0/20", "overlaps 10.116.0.0/20 of the VPC default-nyc1"),
            ] {
                let said = try await bench.refusal(options)
                #expect(said.contains(words))
            }
            try await bench.declare()
            bench.world.variables["DIGITALOCEAN_ACCESS_TOKEN"] = "expired"
            #expect(await bench.world.refusal(of: "update cluster").contains("check that the token"))
        }
    }

    /// The controller makes load balancers and a firewall of its own, and the CSI driver attaches volumes.
    @Test(.tier(.tickets)) func whatControllersHaveWrittenStays() async throws {
        try await TicketBench.run(.digitalOcean) { bench in
            try await bench.create("--node-count 1")
            let account = try await bench.account()
            let law = ControllersLaw(world: bench.world) { try await bench.all() }
            try await law.check(changing: "set cluster spec.sshAccess=198.51.100.0/24") {
                let volume = try await bench.use().volume
                let droplets = try await bench.all().filter { $0.key.hasPrefix("droplets/") }
                for worker in droplets.values where worker.text("name").hasPrefix("nodes-1") {
                    let action: JSONValue = ["type": "attach", "droplet_id": .int(worker.number("id"))]
                    try await account.call("POST", "volumes/\(volume)/actions", body: action)
                }
                let rule: JSONValue = ["protocol": "tcp", "ports": "30080", "sources": ["addresses": ["0.0.0.0/0"]]]
                let firewall: JSONValue = [
                    "name": "k8s-public-access", "tags": ["kopslite:demo_example_com:node"], "inbound_rules": [rule],
                ]
                try await account.call("POST", "firewalls", body: firewall)
            }
        }
    }

    @Test(.tier(.tickets)) func anExistingVPCIsUsedAndStaysAsItIs() async throws {
        try await TicketBench.run(.digitalOcean) { bench in
            try await bench.declare()
            let body: JSONValue = ["name": "theirs", "region": "nyc1", "ip_range": "10.7.0.0/20"]
            let id = try await bench.account().call("POST", "vpcs", body: body)["vpc"]?.text("id") ?? ""
            try await bench.world.run("delete cluster --yes")
            try await bench.checkLife(inExisting: "--network-id \(id) --network-cidr 10.7.0.0/20", named: id)
        }
    }

    @Test(.tier(.tickets)) func tenTimesTheDropletsTakeAtMostTenTimesTheCalls() async throws {
        try await TicketBench.run(.digitalOcean) { plain in
            var (bench, calls) = (plain, [Int]())
            for count in Seeded.isThorough ? [5, 50] : [2, 20] {
                try await bench.fake("reset", [:])
                bench.world.store = MemoryStore(url: bench.world.store.url)
                try await bench.world.run("create cluster \(bench.options) --node-count \(count - 1) --yes")
                calls.append(bench.world.wire.calls.count)
                #expect(try await bench.machines().count == count)
            }
            #expect(calls[1] <= 10 * calls[0])
        }
    }

    @Test func noMinuteHasMoreCallsThanTheLimit() async throws {
        let clock = TestClock()
        let pace = RequestPace(perMinute: 7, on: clock)
        var (random, times) = (Seeded(1), [TestClock.Instant]())
        for _ in 1...200 {
            try await clock.sleep(for: .seconds(random.next() % 12))
            try await pace.admit()
            times.append(clock.now)
        }
        #expect(zip(times, times.dropFirst(7)).map { $0.duration(to: $1) }.min() == .seconds(60))
    }

    @Test(.tier(.tickets)) func aRerunConvergesAfterALimitAndAnErrorAndPydoSeesItAll() async throws {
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
