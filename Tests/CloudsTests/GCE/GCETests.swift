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
import Subprocess
import SystemPackage
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import GCEMachine
@testable import GCEProvider

/// The everyday commands on GCE.
@Suite(.tier(.gce))
struct GCETests {
    @Test(.enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
    func theDefaultAddonsGetTheirRights() async throws {
        try await GCEBench.run { bench in
            try await AddonCorpus.withRepository { mirror in
                try await bench.create("--set spec.assets.mirrors[0]=\(mirror)")
                #expect(
                    try await bench.all("roles").values.contains {
                        $0.list("includedPermissions").contains("compute.disks.create")
                    }
                )
                try await bench.world.run("delete cluster --yes")
                #expect(try await bench.objects().keys.sorted() == [])
            }
        }
    }

    @Test("a zone and a project are enough, and each plan says what it changes") func plans() async throws {
        try await GCEBench.run { bench in
            try await bench.world.run("create cluster \(GCEBench.place)")
            func cloudPlan() async throws -> String {
                let plan = try await bench.world.run("update cluster")
                return plan.replacing(/\n  (generation|keyset|secret\/[a-z]+\n|keyring).*(\n    .*)*/, with: "")
                    .replacing(/\d+ bytes, SHA-256 \w+/, with: "…")
                    .replacing(/key \w{16}/, with: "key …").replacing(/"reader key":"\w+"/, with: "…")
            }
            var plans = try await cloudPlan()
            try await bench.converge()
            for change in [
                "ig nodes spec.minSize=3 spec.maxSize=3", "ig nodes spec.gcpProvisioningModel=SPOT",
                "cluster spec.sshAccess[0]=192.0.2.0/24",
            ] {
                try await bench.world.run("set \(change)")
                plans += "\n# \(change)\n" + (try await cloudPlan())
                try await bench.converge()
            }
            try expectGolden(plans, "gce-plans.txt")
            #expect(try await bench.all("instances").count == 4)
            let listed = try await bench.world.run("get instances")
            #expect(try await bench.all("instances").keys.allSatisfy(listed.contains), "\(listed)")
        }
    }

    @Test("a cluster grows to three zones behind either kind of load balancer, and shrinks again") func shapes()
        async throws
    {
        try await GCEBench.run { bench in
            try await bench.create(
                "--zones us-central1-b,us-central1-c --control-plane-count 3 --node-count 4 --cloud-labels Team=A"
            )
            func zones(of group: String) async throws -> String {
                try await bench.all("instances").filter { $0.key.hasPrefix(group) }.map {
                    $0.value.text("zone").suffix(1)
                }.sorted().joined()
            }
            #expect(try await (zones(of: "control-plane"), zones(of: "nodes")) == ("abc", "aabc"))
            #expect(try await bench.all("disks").values.allSatisfy { $0["labels"]?["team"] == "a" })
            #expect(
                try await bench.all("disks")["b-etcd-main-demo-example-com"]?["labels"]?["k8s-io-etcd-main"]
                    == "b-2fa-2cb-2cc"
            )
            let address = try await bench.cloud().apiBalancer(of: CloudWorld.cluster)
            #expect(try await bench.all("addresses").values.map { $0.text("address") } == [address])

            try await bench.world.run("set cluster spec.api.loadBalancer.type=Internal")
            try await bench.converge()
            #expect(try await bench.cloud().apiBalancer(of: CloudWorld.cluster)?.hasPrefix("10.0.") == true)

            try await bench.world.run("create ig more --edit=false --set spec.associatePublicIp=false")
            try await bench.world.run("set ig nodes spec.minSize=1 spec.maxSize=2")
            try await bench.converge()
            #expect(try await (zones(of: "nodes").count, zones(of: "more"), bench.all("routers").count) == (2, "ab", 1))
            try await bench.world.run("delete ig more --yes")
            try await bench.converge()
            #expect(try await bench.all("instanceTemplates").keys.allSatisfy { !$0.hasPrefix("more") })
            #expect(try await (zones(of: "more"), bench.all("routers").count) == ("", 0))
        }
    }

    @Test("a plan without changes takes as many calls for 200 groups as for 2") func calls() async throws {
        try await GCEBench.run { bench in
            try await bench.create()
            let few = bench.world.wire.calls.sorted()
            let group = try await bench.world.run("create ig group-0 --dry-run -o yaml --set spec.minSize=0")
            let count = Seeded.isThorough ? 198 : 18
            try await bench.world.run(
                "create -f groups.yaml",
                input: (1...count).map { group.replacing("group-0", with: "group-\($0)") }.joined(separator: "---\n")
            )
            try await bench.converge()
            #expect(try await bench.all("instanceGroupManagers").count == count + 2)
            #expect(bench.world.wire.calls.sorted() == few)
            print("measured: GCE plans no change in \(few.count) calls, for 2 groups and for \(count + 2)")
        }
    }

    /// The controller makes objects of its own that name the cluster's machines, and the CSI driver attaches disks.
    @Test func whatControllersHaveWrittenStays() async throws {
        try await GCEBench.run { bench in
            try await bench.create()
            let workers = try await bench.objects().keys.filter { $0.contains("/instances/nodes") }
            let worker: String = try #require(workers.min())
            let zone = "projects/demo-project/zones/us-central1-a"
            let rule: JSONValue = [
                "name": "k8s-fw-a1", "description": #"{"kubernetes.io/service-name":"shop/front"}"#,
                "network": "global/networks/demo-example-com", "allowed": [["IPProtocol": "tcp"]],
                "sourceRanges": ["0.0.0.0/0"], "targetTags": ["demo-example-com-k8s-io-role-node"],
            ]
            let pool: JSONValue = ["name": "a1", "instances": [.string(worker)]]
            let group: JSONValue = ["name": "k8s-ig--00aa11bb22cc33dd"]
            let disk: JSONValue = [
                "name": "pvc-data", "sizeGb": "10", "labels": ["k8s-io-cluster-name": "demo-example-com"],
            ]
            let attachment: JSONValue = ["source": .string("\(zone)/disks/pvc-data"), "deviceName": "pvc-data"]
            let writes: [(String, JSONValue)] = [
                ("projects/demo-project/global/firewalls", rule),
                ("projects/demo-project/regions/us-central1/targetPools", pool), ("\(zone)/instanceGroups", group),
                ("\(zone)/disks", disk), ("\(worker)/attachDisk", attachment),
            ]
            let law = ControllersLaw(world: bench.world) { try await bench.objects() }
            try await law.check(changing: "set cluster spec.sshAccess=198.51.100.0/24") {
                for (path, body) in writes { try await bench.client.change("POST", path, body: body) }
            }
        }
    }

    @Test("an operation that fails is made again") func failedOperations() async throws {
        try await GCEBench.run { bench in
            try await bench.fake(
                "settings",
                [
                    "failOperations": [
                        "disks.insert": 2, "networks.insert": 1, "instanceTemplates.insert": 1,
                        "instanceGroupManagers.insert": 1,
                    ]
                ]
            )
            try await bench.create()
            #expect(try await (bench.all("instanceTemplates").count, bench.all("instances").count) == (2, 3))
        }
    }

    @Test("another client lists and deletes what was created, and a lost spec still finds the rest") func otherClients()
        async throws
    {
        try await GCEBench.run { bench in
            try await bench.create("--topology private")
            func libcloud(_ options: String...) async throws -> String {
                let arguments =
                    [inRepository("Tests/CloudsTests/GCE/other-clients"), bench.endpoint, "demo-project"] + options
                return try await Subprocess.run(
                    .path(AWSBench.tools.appending("python")),
                    arguments: Arguments(arguments),
                    output: .string(limit: 1 << 20)
                ).standardOutput
            }
            let listed = try await libcloud()
            for line in [
                "networks demo-example-com", "disks a-etcd-main-demo-example-com",
                "forwardingRules api-demo-example-com", "routers nat-demo-example-com",
            ] {
                #expect(listed.contains(line + "\n"))
            }
            _ = try await libcloud("--delete")
            #expect(try await libcloud() == "")
            var world = bench.world
            world.store = MemoryStore(url: world.store.url)
            try await world.run("delete cluster --external --region us-central1 --project demo-project --yes")
            #expect(try await bench.objects().keys.sorted() == [])
        }
    }

    @Test("the keys reach the secret, and no plan, template or user-data") func secrets() async throws {
        try await GCEBench.run { bench in
            try await bench.create()
            try await bench.world.run("create keypair node-reader --force")
            let plan = try await bench.world.run("update cluster")
            try await bench.converge()
            let payload = try await bench.client.call(
                .secrets,
                "GET",
                "projects/demo-project/secrets/keys-demo-example-com/versions/latest:access"
            )
            let keys = try JSONValue(
                parsing: Array(Data(base64Encoded: payload["payload"]?.text("data") ?? "") ?? Data())
            )
            let secret = try #require(keys["node"]?.object?.values.compactMap(\.string).max { $0.count < $1.count })
            let others = try JSONValue.object(await bench.objects().filter { !$0.key.contains("/secrets/") }).encoded()
            #expect(secret.count > 40 && !(plan + String(decoding: others, as: UTF8.self)).contains(secret))
            #expect(
                try await bench.all("versions").values.map { $0.text("state") }.sorted() == ["DESTROYED", "ENABLED"]
            )
        }
    }

    @Test func threeControlPlanesShareAZone() async throws {
        try await GCEBench.run { bench in
            try await bench.create("--control-plane-count 3")
            #expect(try await bench.all("disks")["d3-etcd-main-demo-example-com"] != nil)
        }
    }
}
