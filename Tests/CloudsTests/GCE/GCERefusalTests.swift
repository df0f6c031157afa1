// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import GCEMachine
@testable import GCEProvider

/// What GCE would not take is refused before anything is made.
@Suite(.tier(.gce))
struct GCERefusalTests {
    @Test func beforeTheFirstUpdate() async throws {
        try await GCEBench.run { bench in
            let cases: [(options: String, settings: JSONValue)] = [
                ("--zones us-central1-a,europe-west1-b --project demo-project", [:]), ("--zones us-central1-a", [:]),
                ("--cloud gce", [:]),
                ("--zones us-central1-a --project no-such", [:]), ("--zones us-central1-a --project bare-project", [:]),
                ("--zones us-central1-z --project demo-project", [:]),
                ("--zones us-nowhere1-a --project demo-project", [:]),
                ("\(GCEBench.place) --name \(String(repeating: "a", count: 52)).example.com", [:]),
                ("\(GCEBench.place) --node-size e2-huge", [:]),
                ("\(GCEBench.place) --control-plane-size n4-standard-2", [:]),
                ("--zones us-central1 --project demo-project", [:]),
                ("\(GCEBench.place) --image ubuntu-os-cloud/no-such", [:]),
                ("\(GCEBench.place) --image debian-cloud/family/debian-13", [:]),
                ("\(GCEBench.place) --cloud-labels a.b=c", [:]),
                ("\(GCEBench.place) --bastion --topology private", [:]),
                ("\(GCEBench.place) --node-tenancy dedicated", [:]),
                ("\(GCEBench.place) --target cloudformation", [:]),
                ("\(GCEBench.place) --node-size n2-standard-4", ["quotas": ["N2_CPUS": 6, "SSD_TOTAL_GB": 30]]),
                (GCEBench.place, ["denied": ["compute.firewalls.create", "iam.roles.create"]]),
                (GCEBench.place, ["denied": ["compute.networks.list"]]),
                ("\(GCEBench.place) --state gs://legacy", [:]), ("\(GCEBench.place) --state s3://state", [:]),
            ]
            var text = ""
            for (options, settings) in cases {
                try await bench.fake("reset", [:])
                try await bench.fake("settings", settings)
                var world = bench.world
                world.store = MemoryStore(
                    url: options.firstMatch(of: /--state (\S+)/).map { String($0.1) } ?? world.store.url
                )
                let refusal = await world.refusal(of: "create cluster \(options) --yes")
                text +=
                    "# \(options)\n"
                    + refusal.split(separator: "\n").compactMap { $0.firstMatch(of: /error: .*/).map { "\($0.0)\n" } }
                    .joined()
                #expect(try await bench.objects().keys.sorted() == [], "\(options)")
            }
            try expectGolden(text, "gce-refusals.txt")
        }
    }

    @Test("a cluster in a shared VPC adds only firewall rules to it, and leaves it as it was") func sharedNetwork()
        async throws
    {
        try await GCEBench.run { bench in
            let network: JSONValue = ["name": "shared", "autoCreateSubnetworks": false]
            try await bench.client.change("POST", "projects/testproject/global/networks", body: network)
            let subnet: JSONValue = ["name": "team", "network": "global/networks/shared", "ipCidrRange": "10.7.0.0/20"]
            try await bench.client.change("POST", "projects/testproject/regions/us-central1/subnetworks", body: subnet)
            let before = try await bench.objects()
            try await bench.create("--network-id testproject/shared --subnets team --network-cidr 10.7.0.0/20")
            let added = try await bench.objects().keys.filter {
                before[$0] == nil && $0.hasPrefix("projects/testproject/")
            }
            #expect(!added.isEmpty && added.allSatisfy { $0.contains("/firewalls/") })
            let addresses = try await bench.all("instances").values.map { GCEInstance($0).address }
            #expect(addresses.count == 3 && addresses.allSatisfy { $0.hasPrefix("10.7.") })
            try await bench.world.run("set cluster spec.networkID=shared")
            try await bench.world.run("delete cluster --yes")
            #expect(try await bench.objects() == before)
        }
    }

    @Test("what is somebody else's is neither taken over nor deleted") func others() async throws {
        try await GCEBench.run { bench in
            let (global, client) = ("projects/demo-project/global", bench.client)
            try await client.change(
                "POST",
                "\(global)/networks",
                body: ["name": "demo-example-com", "autoCreateSubnetworks": false]
            )
            #expect(
                await bench.world.refusal(of: "create cluster \(GCEBench.place) --yes").contains(
                    "metadata.name: the cluster needs the network demo-example-com"
                )
            )
            #expect(try await bench.objects().count == 1)
            try await client.change("DELETE", "\(global)/networks/demo-example-com")
            try await bench.converge()

            let rule: JSONValue = [
                "name": "theirs", "network": "\(global)/networks/demo-example-com", "allowed": [["IPProtocol": "icmp"]],
            ]
            try await client.change("POST", "\(global)/firewalls", body: rule)
            let before = try await bench.objects()
            #expect(try await bench.world.run("update cluster") == GCEBench.unchanged)
            #expect(
                await bench.world.refusal(of: "delete cluster --yes").contains(
                    "is also used by \(global)/firewalls/theirs"
                )
            )

            var elsewhere = bench.world
            elsewhere.store = MemoryStore(url: "gs://state/other")
            #expect(
                await elsewhere.refusal(of: "create cluster \(GCEBench.place) --yes").contains(
                    "belong to the cluster of that name in gs://state/team"
                )
            )
            #expect(
                await bench.world.refusal(of: "update cluster --target terraform").contains(
                    "managed by the target direct"
                )
            )
            #expect(try await bench.objects() == before)
        }
    }

    @Test(arguments: [
        ("ig nodes spec.zones[0]=us-central1-b", "spec.zones: us-central1-a still has machines"),
        ("ig control-plane-us-central1-a spec.zones[0]=us-central1-b", "us-central1-a"),
        ("cluster spec.etcdClusters[0].etcdMembers[0].volumeSize=10", "a disk cannot shrink"),
        (
            "cluster spec.etcdClusters[0].etcdMembers[0].volumeType=pd-balanced",
            "volumeType in spec.etcdClusters cannot be changed"
        ),
        ("cluster spec.cloudConfig.gceServiceAccount=default", "spec.cloudConfig.gceServiceAccount cannot be changed"),
        ("cluster spec.project=testproject", "was built in the account demo-project"),
    ])
    func aChangeThatWouldCostMachinesOrData(change: String, reason: String) async throws {
        try await GCEBench.run { bench in
            try await bench.create()
            let before = try await bench.objects()
            try await bench.world.run("set \(change)")
            let refusal = await bench.world.refusal(of: "update cluster --yes")
            #expect(refusal.contains(reason), "\(refusal)")
            #expect(try await bench.objects() == before)
            guard change.contains("project") else { return }
            #expect(await bench.world.refusal(of: "rolling-update cluster").contains(reason))
        }
    }
}
