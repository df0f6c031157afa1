// SPDX-License-Identifier: Apache-2.0
import StateStore
import Testing

@testable import Operations

/// Old, authentic copies that are in the store for only some of a command's reads.
@Suite struct SwappedCopyTests {
    private typealias Objects = [StoreKey: StoredObject]

    private let name = "demo.example.com"
    private var layout: ClusterLayout { ClusterLayout(clusterName: name) }

    @Test(arguments: [("update cluster", false), ("update cluster", true), ("delete ig spare --name", false)])
    func noOldCopyIsSigned(command: String, hasSomethingToCreate: Bool) async throws {
        try await Bench.withOwnKeyring { bench in
            let old = try await makeHistory(&bench)
            // The generation is then rendered a second time.
            if hasSomethingToCreate { await bench.store.remove(try layout.endpoints(), when: .always) }
            try await attack("\(command) \(name) --yes", on: bench, with: old)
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
