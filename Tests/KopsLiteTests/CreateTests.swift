// SPDX-License-Identifier: Apache-2.0
import Foundation
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite("create, replace and get")
struct CreateTests {
    @Test("create cluster writes the specs and prints the next steps")
    func create() async throws {
        let bench = Bench()
        try expectGolden(await bench.run("create cluster demo.example.com").text, "create-cluster.txt")
        #expect(
            await bench.store.keys == [
                "demo.example.com/spec/cluster.json",
                "demo.example.com/spec/instancegroups/control-plane-local-a.json",
                "demo.example.com/spec/instancegroups/nodes.json",
            ]
        )
    }

    @Test("--dry-run prints what create -f reads, and writes nothing")
    func dryRun() async throws {
        var bench = Bench()
        let line =
            "create cluster demo.example.com --zones local-a,local-b --node-count 3 --dry-run -o yaml"
            + " --file-repository http://10.0.0.1/files --kubernetes-version v1.22.3"
        let result = await bench.run(line)
        try expectGolden(result.text, "create-dry-run.txt")
        #expect(await bench.store.count == 0)
        bench.files["demo.yaml"] = result.output
        try expectGolden(await bench.run("create -f demo.yaml").text, "create-file.txt")
        #expect(await bench.run("get all demo.example.com -o yaml").exited(0).output == result.output)
    }

    @Test(
        "three control-plane machines get a group each, spread over the zones, and two etcd clusters",
        arguments: [
            ("local-a,local-b,local-c", "three-zones"), ("local-a,local-b", "two-zones"), ("local-a", "one-zone"),
        ]
    )
    func three(zones: String, name: String) async throws {
        let line = "create cluster demo.example.com --control-plane-count 3 --dry-run -o yaml --zones \(zones)"
        try expectGolden(await Bench().run(line).text, "create-\(name).txt")
    }

    @Test("--yes runs update as well")
    func yes() async throws {
        let bench = Bench()
        let created = await bench.run("create cluster demo.example.com --yes --file-repository", RepositoryHTTP.url)
        #expect(created.code == 0 && created.output.contains("publish generation 1\n"), "\(created.text)")
        let again = await bench.run("update cluster demo.example.com")
        #expect(again.code == 0 && again.output == "No changes need to be applied\n", "\(again.text)")
    }

    @Test("a local cluster needs no more than a mirror of a current release, and the agents next to the CLI")
    func firstRun() async throws {
        var bench = Bench(cloud: TestCloud(isReal: true), agents: ["nodeup": [1], "protokube": [2]])
        bench.environment["KOPSLITE_RELEASES"] = RepositoryHTTP.url
        bench.fileRepository.lacking = ["/kopslite/"]
        try await bench.succeed("create cluster demo.example.com --image bookworm --yes")
        #expect(await bench.cloud.nodeup == [1])
        let declared = try await bench.succeed("get all demo.example.com -o yaml")
        for line in ["kubernetesVersion: 1.37.3", "version: 3.5.26", "image: bookworm"] {
            #expect(declared.contains(line), "\(declared)")
        }
    }

    @Test("a second cluster gets another network")
    func networks() async throws {
        let bench = try await Bench.withCluster()
        let result = await bench.run("create cluster two.example.com --dry-run -o yaml").exited(0)
        #expect(result.output.contains("networkCIDR: 10.64.1.0/24"))
    }

    @Test("get prints tables in kops' layout, and documents")
    func get() async throws {
        let bench = try await Bench.withCluster("--zones local-a,local-b --node-count 2")
        let lines = [
            "get clusters", "get cluster demo.example.com -o json", "get ig --name demo.example.com",
            "get instancegroups nodes --name demo.example.com -o yaml", "get all demo.example.com",
            "get demo.example.com",
        ]
        var text = ""
        for line in lines { text += "$ \(line)\n" + (await bench.run(line)).text }
        try expectGolden(text, "get.txt")
    }

    static let badLines = [
        "--frobnicate", "frobnicate", "updat cluster demo.example.com", "get xyz", "toolbox xyz", "toolbox strat web",
        "create clutser demo.example.com", "create", "create cluster", "create cluster demo",
        "create cluster Demo.example.com",
        "create cluster a.b c.d", "create cluster demo.example.com --zones local-a,local-q",
        "create cluster demo.example.com --zones local-a,local-a", "create cluster demo.example.com --zones ,",
        "create cluster demo.example.com --cloud azure", "create cluster demo.example.com --cloud lokal",
        "create cluster demo.example.com --node-count -1", "create cluster demo.example.com --node-count many",
        "create cluster demo.example.com --control-plane-count 2",
        "create cluster demo.example.com --kubernetes-version latest",
        "create cluster demo.example.com --kubernetes-version 1.19.1",
        "create cluster demo.example.com --kubernetes-version 1.25.0 --container-runtime docker",
        "create cluster demo.example.com --container-runtime rkt",
        "create cluster demo.example.com --networking weave",
        "create cluster demo.example.com --networking token-ring",
        "create cluster demo.example.com --file-repository files.example.com",
        "create cluster demo.example.com --dry-run",
        "create cluster demo.example.com --name other.example.com",
        "create cluster demo.example.com --state s3://bucket",
        "create cluster demo.example.com --unknown-flag", "create -f missing.yaml",
        "get clusters", "get all demo.example.com", "get ig", "get ig --name demo.example.com -o xml",
        "update cluster", "update cluster demo.example.com", "validate cluster demo.example.com",
        "validate cluster demo.example.com --wait soon", "watch cluster demo.example.com",
        "delete cluster demo.example.com",
        "export kubeconfig demo.example.com --admin",
    ]

    @Test("invalid input results in one line with the remedy, and nothing is written", .tier(.integration))
    func badInput() async throws {
        var text = ""
        for line in Self.badLines {
            let bench = Bench()
            let result = await bench.run(line)
            #expect(result.code == 1, "\(result.text)")
            #expect(result.output.isEmpty)
            #expect(
                result.notes.hasPrefix("error: ") && result.notes.split(separator: "\n").count == 1,
                "\(result.notes)"
            )
            #expect(await bench.store.count == 0)
            text += "$ kopslite \(line)\n\(result.notes)"
        }
        try expectGolden(text, "bad-input.txt")
    }

    @Test(
        "help and version are not errors",
        arguments: ["--help", "help create cluster", "--version", "version"]
    )
    func help(line: String) async {
        let result = await Bench().run(line)
        #expect(result.code == 0 && !result.output.isEmpty && result.notes.isEmpty)
    }

    @Test("a missing state store is reported with the remedy")
    func noStore() async {
        var bench = Bench()
        bench.environment = [:]
        let result = await bench.run("get clusters").exited(1)
        #expect(result.notes == "error: no state store given; pass --state URL, or export KOPS_STATE_STORE\n")
    }

    @Test("create does not change an existing cluster")
    func exists() async throws {
        let bench = try await Bench.withCluster()
        let before = await bench.store.count
        let result = await bench.run("create cluster demo.example.com")
        #expect(
            result.code == 1
                && result.notes.contains(
                    "cluster \"demo.example.com\" already exists; apply its spec with kopslite update"
                )
        )
        #expect(await bench.store.count == before)
    }

    @Test("the printed command clears what an interrupted create of another shape has left")
    func leftovers() async throws {
        let bench = Bench()
        await bench.store.failAfter(writes: 1)
        #expect(await bench.run("create cluster demo.example.com").code == 1)
        await bench.store.failAfter(writes: .max)
        let followed = try await bench.obey("create cluster demo.example.com --zones local-b")
        #expect(followed == ["delete cluster demo.example.com"])
    }

    @Test("running an interrupted create again finishes it", arguments: [0, 1, 2])
    func interrupted(writes: Int) async throws {
        let bench = Bench()
        await bench.store.failAfter(writes: writes)
        let first = await bench.run("create cluster demo.example.com")
        #expect(first.code == 1)
        await bench.refuse("get clusters", saying: "no clusters found")
        await bench.store.failAfter(writes: .max)
        if writes > 0 {
            #expect(first.notes.contains("run the same command again to finish"))
            let other = await bench.run("create cluster demo.example.com --zones local-b")
            #expect(other.code == 1)
        }
        #expect(await bench.run("create cluster demo.example.com").code == 0)
        #expect(await bench.store.keys.count == 3)
    }
}
