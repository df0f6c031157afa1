// SPDX-License-Identifier: Apache-2.0
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// Old, authentic copies that are in the store for only some of a command's reads.
@Suite(.tier(.store)) struct SwappedCopyTests {
    private typealias Objects = [StoreKey: StoredObject]

    private let name = "demo.example.com"
    private var layout: ClusterLayout { ClusterLayout(clusterName: name) }

    @Test(arguments: [("update cluster", false), ("update cluster", true), ("delete ig spare --name", false)])
    func noOldCopyIsSigned(command: String, hasSomethingToCreate: Bool) async throws {
        try await Bench.withOwnKeyring { bench in
            let old = try await makeHistory(&bench)
            // The generation is then rendered a second time.
            if hasSomethingToCreate { try await bench.store.remove(try layout.endpoints(), when: .always) }
            try await attack("\(command) \(name) --yes", on: bench, with: old)
        }
    }

    /// Every command that writes again what it has read, with the object that it would make look new.
    @Test(arguments: [
        ("set cluster spec.kubernetesVersion=1.20.3", "spec/cluster.json"),
        ("replace -f cluster.yaml", "spec/cluster.json"),
        ("upgrade cluster --kubernetes-version 1.20.3 --yes", "spec/cluster.json"),
        ("revert 1 --yes", "spec/instancegroups/draft.json"),
        ("create keypair node-reader --force", "private/node/file-login.json"),
    ])
    func noOldHeadMakesAnOldCopyLookNew(command: String, path: String) async throws {
        let (bench, old) = try await benchWithoutMemory()
        let (line, key, head) = ("\(command) --name \(name)", try StoreKey("\(name)/\(path)"), try layout.head())
        var start = await bench.store.objects
        start[key] = old[key]
        try await bench.succeed(line)
        for isOldFirst in [true, false] {
            for number in 1... {
                await bench.store.restore(start)
                await bench.store.swapIn(old.filter { $0.key == head }) { ($0 <= number) == isOldFirst }
                let result = await bench.run(line)
                let reads = await bench.store.contestedReads
                await bench.store.swapIn([:]) { _ in false }
                let isNamed = try await isNamedAsOld(key, on: bench)
                #expect(isNamed, "\(number), \(isOldFirst): \(result.text)")
                if reads <= number { break }
            }
        }
    }

    @Test func anOldCopyStaysOldWhenAChangeToItIsTakenBack() async throws {
        let (bench, old) = try await benchWithoutMemory()
        let (key, taken, bytes) = (try layout.cluster(), try layout.instanceGroup("nodes"), Array("{}".utf8))
        try await bench.store.write(old[key]?.bytes ?? [], to: key, when: .always)
        let found = try await bench.authenticated.read(key)
        let changes = ObjectChanges([
            .init(key: key, before: found, after: bytes), .init(key: taken, before: nil, after: bytes),
        ])
        await #expect(throws: StoreError.self) { try await changes.apply(in: bench.authenticated) }
        #expect(try await bench.authenticated.read(key)?.bytes == found?.bytes)
        #expect(try await isNamedAsOld(key, on: bench))
    }

    @Test func noKeysetIsChangedBesideAnOldHead() async throws {
        try await Bench.withOwnKeyring { bench in
            let old = try await makeHistory(&bench)
            await bench.store.restore(old)
            try await bench.repository.remember(of: name) { $0.superseded = [] }
            let notes = await bench.run("create keypair kubernetes-ca --force --name \(name)").exited(1).notes
            #expect(notes.contains("no longer has generation 3"), "\(notes)")
        }
    }

    @Test func aViewSeesOnlyItsOwnWritesAndThoseThatItConflictsWith() async throws {
        let store = TestStore()
        let view = PinnedStore(store, cluster: name)
        let folder = try layout.secrets(for: .node)
        let (mine, theirs) = (try layout.secret("a", for: .node), try layout.secret("b", for: .node))
        #expect(try await view.list(folder).isEmpty)
        try await view.write([1], to: mine, when: .absent)
        for key in [mine, theirs] { try await store.write([2], to: key, when: .always) }
        #expect(try await view.read([mine, theirs]).mapValues(\.bytes) == [mine: [1]])
        await #expect(throws: StoreError.self) { _ = try await view.write([3], to: theirs, when: .absent) }
        #expect(try await view.read(theirs)?.bytes == [2])
        try await view.remove(mine, when: .always)
        #expect(try await view.list(folder) == [theirs])
    }

    @Test func aViewShowsWhatMachinesWrite() async throws {
        let store = TestStore()
        let view = PinnedStore(store, cluster: name)
        for key in try [layout.addresses(), layout.endpoints(), layout.status(of: "nodeup", on: "nodes-1")] {
            #expect(try await view.read(key) == nil)
            try await store.write([1], to: key, when: .absent)
            #expect(try await view.read(key)?.bytes == [1])
        }
    }

    /// Replaces a secret and a spec, leaves something to publish, and returns the store as it was before.
    private func makeHistory(_ bench: inout Bench) async throws -> Objects {
        let (secret, update) = ("create secret login -f secret --name \(name) --force", "update cluster \(name) --yes")
        bench.files["secret"] = "revoked"
        try await bench.succeed(secret, "create ig spare --name \(name) --edit=false", update)
        let old = await bench.store.objects
        bench.files["secret"] = "current"
        try await bench.edit("ig nodes", "maxSize: 1", "maxSize: 2")
        try await bench.succeed(secret, update, "create secret other -f secret --name \(name)")
        return old
    }

    /// A cluster at generation 3, of which the operator remembers nothing, and its store at generation 2.
    private func benchWithoutMemory() async throws -> (Bench, Objects) {
        var bench = try await Bench.withGeneration()
        let (secret, update) = ("create secret login -f secret --name \(name) --force", "update cluster \(name) --yes")
        bench.files["secret"] = "text"
        try await bench.succeed(secret, "set cluster \(name) spec.kubelet.maxPods=77", update)
        try await bench.succeed("create ig draft --name \(name) --edit=false")
        let old = await bench.store.objects
        try await bench.store.remove(try layout.instanceGroup("draft"), when: .always)
        try await bench.succeed(secret, "set cluster \(name) spec.kubelet.maxPods=88", update)
        let file = try await bench.succeed("get cluster \(name) -o yaml")
        bench.files["cluster.yaml"] = file
        try await bench.succeed("replace -f cluster.yaml")
        bench.files["cluster.yaml"] = file.replacing("1.20.2", with: "1.20.3")
        return (bench, old)
    }

    private func isNamedAsOld(_ key: StoreKey, on bench: Bench) async throws -> Bool {
        let failure = try await ReplayCheck(of: name, in: bench.repository).failure()
        return failure?.description.contains("\(key) was written before") == true
    }

    /// Runs a command with an old copy at the n-th read only, and at all others, for every n.
    private func attack(_ line: String, on bench: Bench, with old: Objects) async throws {
        let (current, memory) = (await bench.store.objects, try await bench.repository.memory(of: name))
        let before = try await signed(bench)
        try await bench.succeed(line)
        let honest = try await signed(bench)
        try #require(honest != before)
        let (secret, spec) = (try layout.secret("file-login", for: .node), try layout.instanceGroup("nodes"))
        // An old head would make an old spec look new, so that spec is there all the time.
        let attacks: [(swapped: StoreKey, left: StoreKey?)] = [(secret, nil), (spec, nil), (try layout.head(), spec)]
        for (swapped, left) in attacks {
            var start = current
            if let left { start[left] = old[left] }
            let copy = try #require(old[swapped])
            for isOnly in [true, false] {
                for number in 1... {
                    await bench.store.restore(start)
                    try await bench.repository.remember(of: name) { $0 = memory }
                    await bench.store.swapIn([swapped: copy]) { ($0 == number) == isOnly }
                    let result = await bench.run(line)
                    let reads = await bench.store.contestedReads
                    await bench.store.swapIn([:]) { _ in false }
                    let after = try await signed(bench)
                    #expect(after == before || after == honest, "\(swapped), \(number), \(isOnly): \(result.text)")
                    if reads < number { break }
                }
            }
        }
    }

    /// The digests of the current generation's objects.
    private func signed(_ bench: Bench) async throws -> [String: String] {
        try await bench.repository.generations(of: name).current().manifest.objects
    }
}
