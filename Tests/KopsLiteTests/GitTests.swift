// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// A cluster that is declared in files, by several people.
@Suite(.tier(.integration)) struct GitTests {
    private let named = "--name demo.example.com"
    private let replace = "replace -f all.yaml"

    /// Somebody who has exported the specs and applied them once.
    private func checkout(by author: String, of bench: Bench) async throws -> Bench {
        var bench = bench
        bench.author = author
        bench.files["all.yaml"] = try await bench.succeed("get demo.example.com -oyaml")
        try await bench.succeed(replace)
        return bench
    }

    private func nodes(_ bench: Bench) async throws -> InstanceGroupSpec {
        try await bench.repository.groups(of: "demo.example.com").named("nodes", in: "").spec
    }

    @Test func theFileIsTheSameUntilASpecChangesAndCanBeEditedAgainAndAgain() async throws {
        var alice = try await checkout(by: "alice", of: Bench.withCluster("--zones local-a --node-count 2"))
        #expect(alice.files["all.yaml"]?.contains(/resourceVersion|creationTimestamp/) == false)
        for (old, new) in [(2, 3), (3, 4), (4, 2)] {
            try alice.change("maxSize: \(old)", "maxSize: \(new)")
            #expect(try await alice.succeed(replace).contains("  ~ spec.maxSize: \(old) -> \(new)\n"))
            #expect(try await alice.succeed("get all \(named) -o yaml") == alice.files["all.yaml"])
        }
        let writes = await alice.store.count
        try await alice.succeed(replace)
        #expect(await alice.store.count == writes)
    }

    @Test func changesOfOthersAreKeptAndConflictsRefused() async throws {
        var alice = try await checkout(by: "alice", of: Bench.withCluster("--zones local-a --node-count 2"))
        var bob = alice
        bob.author = "bob"
        try await bob.succeed("set ig nodes spec.maxSize=5 spec.packages=htop \(named)")
        var text = ""
        func run(_ option: String, writes: Bool) async {
            let count = await alice.store.count
            text += "$ \(replace)\(option)\n" + (await alice.run(replace + option).text)
            #expect(await (alice.store.count != count) == writes, "\(text)")
        }
        try alice.change("  minSize: 2\n  nodeLabels:\n", "  nodeLabels:\n    team: blue\n")
        await run(" --dry-run", writes: false)
        await run("", writes: true)
        try alice.change("maxSize: 2", "maxSize: 7")
        await run("", writes: false)
        await run(" --force-conflicts", writes: true)
        await run(" --force", writes: true)
        try expectGolden(text, "collision.txt")
    }

    @Test func anAuthorsOwnChangeIsNoConflict() async throws {
        var alice = try await checkout(by: "alice", of: Bench.withCluster("--zones local-a --node-count 2"))
        var bob = alice
        bob.author = "bob"
        try await alice.succeed("set ig nodes spec.maxSize=5 \(named)", replace)
        #expect(try await nodes(alice).maxSize == 5)
        try alice.change("maxSize: 2", "maxSize: 6")
        #expect(try await alice.succeed(replace).contains("~ spec.maxSize: 5 -> 6"))
        try await bob.succeed("set ig nodes spec.maxSize=5 \(named)")
        try alice.change("maxSize: 6", "maxSize: 7")
        await alice.refuse(replace, saying: "spec.maxSize: was 6, theirs is 5, yours is 7")
    }

    @Test(arguments: ["alice", "bob"])
    func aListIsOnlyOwnIfNobodyElseHasAddedToIt(first: String) async throws {
        var alice = try await checkout(by: "alice", of: Bench.withCluster("--zones local-a --node-count 2"))
        var other = alice
        other.author = first
        try await other.succeed("set ig nodes spec.packages=htop \(named)")
        try await alice.succeed("set ig nodes spec.packages=jq \(named)")
        try alice.change("maxSize: 2", "maxSize: 2\n  packages: [git]")
        let notes = await alice.run(replace).exited(first == "bob" ? 1 : 0).notes
        #expect(notes.contains("spec.packages: was not set") == (first == "bob"), "\(notes)")
    }

    @Test func anAuthorsOwnUpgradeIsNoConflict() async throws {
        let scene = try await UpgradeScene("1.20.2")
        var alice = try await checkout(by: "alice", of: scene.bench)
        try await alice.succeed("\(UpgradeScene.upgrade) --kubernetes-version 1.20.3 --yes")
        try alice.change("kubernetesVersion: 1.20.2", "kubernetesVersion: 1.20.4")
        #expect(try await alice.succeed(replace).contains(#""1.20.3" -> "1.20.4""#))
    }

    @Test func anOutdatedCheckoutUndoesNothing() async throws {
        var alice = try await checkout(by: "alice", of: Bench.withCluster("--zones local-a --node-count 2"))
        var bob = try await checkout(by: "bob", of: alice)
        try alice.change("maxSize: 2", "maxSize: 5")
        try await alice.succeed(replace)
        try bob.change("minSize: 2", "minSize: 1")
        try await bob.succeed(replace)
        let spec = try await nodes(bob)
        #expect(spec.minSize == 1 && spec.maxSize == 5)
        try bob.change("maxSize: 2", "maxSize: 3")
        await bob.refuse(replace, saying: "spec.maxSize: was 2, theirs is 5, yours is 3")
        try bob.change("maxSize: 3", "maxSize: 5")
        #expect(await bob.run(replace).exited(0).notes.isEmpty)
    }

    @Test func aJobOnANewHostGoesOnFromTheLastFile() async throws {
        var job = try await checkout(by: "ci@0", of: Bench.withCluster("--zones local-a --node-count 2"))
        try await job.succeed("set ig nodes spec.minSize=0 \(named)")
        for number in 2..<20 {
            job.author = "ci@\(number)"
            try job.change("maxSize: \(number)\n", "maxSize: \(number + 1)\n")
            try await job.succeed(replace)
        }
        let spec = try await nodes(job)
        #expect(spec.minSize == 0 && spec.maxSize == 20)
        let record = try await job.store.read(StoreKey("demo.example.com/applied/instancegroups/nodes.json"))
        #expect(try JSONValue(parsing: record?.bytes ?? [])["files"]?.array?.count == 16)
    }

    @Test func theResultOfAMergeIsChecked() async throws {
        var alice = try await checkout(by: "alice", of: Bench.withCluster("--zones local-a --node-count 2"))
        try alice.change("maxSize: 2", "maxSize: 9")
        try await alice.succeed(replace, "set ig nodes spec.minSize=8 \(named)")
        try alice.change("maxSize: 9", "maxSize: 4")
        await alice.refuse(replace, saying: "spec.minSize: 8 is greater than maxSize 4")
    }

    @Test func createNotesItsFileToo() async throws {
        var bench = Bench()
        bench.files["all.yaml"] = FileTests.good
        try await bench.succeed("create -f all.yaml", "set ig nodes spec.maxSize=5 \(named)", replace)
        #expect(try await nodes(bench).maxSize == 5)
    }

    @Test func aGroupThatSomebodyElseHasDeletedDoesNotComeBack() async throws {
        let bench = try await Bench.withCluster()
        try await bench.succeed("create ig more \(named)")
        let alice = try await checkout(by: "alice", of: bench)
        let bob = try await checkout(by: "bob", of: bench)
        try await bob.succeed("delete ig more \(named) --yes")
        await alice.refuse(replace, saying: "instancegroup/more: they deleted it")
        var job = alice
        job.author = "ci@new-host"
        await job.refuse(replace, saying: "instancegroup/more: they deleted it")
        #expect(try await bob.succeed(replace).contains("Created instancegroup/more"))
    }

    @Test(arguments: ["delete ig more --yes", "revert 1 --yes"])
    func aGroupThatWasOnlyExportedDoesNotComeBack(deletion: String) async throws {
        var bench = try await Bench.withGeneration()
        try await bench.succeed("create ig more \(named)", "update cluster \(named) --yes")
        bench.files["all.yaml"] = try await bench.succeed("get all \(named) -oyaml")
        try await bench.succeed("\(deletion) \(named)")
        bench.author = "alice"
        await bench.refuse(replace, saying: "instancegroup/more: they deleted it")
    }

    @Test func onlyTheLastDeletionCounts() async throws {
        var alice = try await Bench.withCluster()
        alice.author = "alice"
        try await alice.succeed("create ig more \(named)")
        alice.files["all.yaml"] = try await alice.succeed("get all \(named) -oyaml")
        var bob = alice
        bob.author = "bob"
        try await alice.succeed("delete ig more \(named) --yes")
        try await bob.succeed("create ig more \(named)", "delete ig more \(named) --yes")
        await alice.refuse(replace, saying: "instancegroup/more: they deleted it")
    }

    @Test func nothingIsTakenFromAForgedSpec() async throws {
        try await Bench.withOwnKeyring { bench in
            let alice = try await checkout(by: "alice", of: bench)
            let key = try StoreKey("demo.example.com/spec/instancegroups/nodes.json")
            let real = String(decoding: try await alice.store.read(key)?.bytes ?? [], as: UTF8.self)
            let forged = Array(real.replacing(#""maxSize" : 1"#, with: #""maxSize" : 77"#).utf8)
            try await alice.store.write(forged, to: key, when: .always)
            var stranger = alice
            stranger.keyringDirectory = "/nonexistent"
            for author in [alice, stranger] {
                for option in ["", " --dry-run", " --force-conflicts"] {
                    let result = await author.run(replace + option)
                    #expect(result.code == 1 && !result.text.contains("is 77"), "\(result.text)")
                    #expect(try await alice.store.read(key)?.bytes == forged)
                }
            }
            #expect(try await alice.obey(replace) == ["replace --force -f all.yaml"])
            #expect(try await alice.succeed("get all \(named) -oyaml") == alice.files["all.yaml"])
        }
    }

    @Test func aGroupThatIsNotInTheFileIsNamed() async throws {
        let alice = try await checkout(by: "alice", of: Bench.withCluster())
        try await alice.succeed("create ig more \(named)")
        #expect(await alice.run(replace).exited(0).notes.contains("instancegroup/more is not in the file, and stays"))
    }

    @Test func aForgedBaseIsRefusedAndALostOneLetsTheFileWin() async throws {
        try await Bench.withOwnKeyring { bench in
            let alice = try await checkout(by: "alice", of: bench)
            let key = try StoreKey("demo.example.com/applied/instancegroups/nodes.json")
            let set = "set ig nodes spec.maxSize=5 \(named)"
            try await alice.succeed(set)
            try await alice.store.write(Array(#"{"files": []}"#.utf8), to: key, when: .always)
            #expect(await alice.run("validate cluster \(named)").exited(2).text.contains("\(key) is refused"))
            #expect(try await alice.obey(replace) == ["replace --force -f all.yaml"])
            try await alice.succeed(set)
            try await alice.store.remove(key, when: .always)
            #expect(try await alice.succeed(replace).contains("~ spec.maxSize: 5 -> 1"))
        }
    }

    @Test func anOldCopyOfASpecIsNotMadeNew() async throws {
        try await Bench.withOwnKeyring { bench in
            let key = try StoreKey("demo.example.com/spec/instancegroups/nodes.json")
            let old = try await bench.store.read(key)?.bytes ?? []
            try await bench.succeed("set ig nodes spec.maxSize=5 \(named)", "update cluster \(named) --yes")
            var alice = try await checkout(by: "alice", of: bench)
            try await alice.store.write(old, to: key, when: .always)
            try alice.change("  role: Node\n", "  role: Node\n  packages: [htop]\n")
            for line in [replace, "set ig nodes spec.packages=htop \(named)"] {
                await alice.refuse(line, saying: "was written before generation 2")
            }
            #expect(try await alice.store.read(key)?.bytes == old)
        }
    }

    @Test func deleteTakesTheSameFiles() async throws {
        var bench = try await Bench.withCluster()
        bench.files["all"] = try await bench.succeed("get all \(named) -oyaml")
        bench.files["more"] = try await bench.succeed("create ig more \(named) --dry-run")
        bench.files["other"] = bench.files["all"]?.replacing("demo.", with: "other.")
        try await bench.succeed("create -f more")
        let keys = await bench.store.keys
        for file in ["more", "all"] {
            #expect(try await bench.succeed("delete -f \(file)").contains("Must specify --yes"))
        }
        await bench.refuse("delete -f more -f other --yes", saying: "there is no cluster other")
        #expect(await bench.store.keys == keys)
        #expect(try await bench.succeed("delete -f more --yes") == "Deleted instancegroup/more\n")
        await bench.refuse("delete -f more --yes", saying: "there is no instance group more")
        try await bench.succeed("delete -f all -y")
        #expect(await bench.store.keys.isEmpty)
    }

    @Test(arguments: [
        ("get cluster demo.example.com -o yaml", "get cluster --name demo.example.com -oyaml"),
        ("get cluster demo.example.com -o json", "get -o json clusters --name=demo.example.com"),
        ("get all demo.example.com -o yaml", "get --name demo.example.com -o=yaml"),
        ("get all demo.example.com -o yaml", "get demo.example.com --output=yaml"),
        ("get ig --name demo.example.com", "--name demo.example.com --state=memory://store get instancegroups"),
        ("get ig nodes --name demo.example.com -o json", "get --name demo.example.com ig nodes -ojson"),
        ("get ig --name demo.example.com", "-v 4 get ig --name demo.example.com --v=2 -v10"),
        ("delete cluster demo.example.com", "delete cluster --name=demo.example.com --yes=false"),
        (
            "create ig x --name demo.example.com --dry-run",
            "create ig x --name demo.example.com --role node --edit=false --dry-run=true -oyaml"
        ),
    ])
    func kopsSpellings(ours: String, theirs: String) async throws {
        let bench = try await Bench.withCluster()
        try await bench.succeed("create cluster two.example.com")
        #expect(try await bench.succeed(theirs) == bench.succeed(ours))
    }

    @Test func whatFollowsTwoDashesIsLeftAlone() throws {
        let line = ["--name", "a.b", "toolbox", "exec", "m", "--", "ls", "-otable", "--name", "x"]
        #expect(
            try Invocation(line, in: .kopslite).arguments == ["toolbox", "exec", "--name", "a.b", "m"] + line[5...]
        )
    }
}

extension Bench {
    fileprivate mutating func change(_ old: String, _ new: String) throws {
        let text = try #require(files["all.yaml"])
        try #require(text.contains(old), "\(text)")
        files["all.yaml"] = text.replacing(old, with: new)
    }
}
