// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import NodeBuilders
import NodeTesting
import PKI
import StateStore
import Testing

@testable import EtcdManager
@testable import Nodeup
@testable import Operations

/// Whatever happens to any one object of a store, nothing else is signed for machines, and `validate` names the object.
@Suite("mutations of the whole store") struct StoreMutationTests {
    typealias Objects = [StoreKey: StoredObject]
    private let name = "demo.example.com"

    enum Mutation: CaseIterable {
        case flip
        case delete
        case older
        /// From another cluster of the same name.
        case swap
    }

    /// What cannot be told from a legitimate state, as the threat model says.
    private static let unnoticed: [String: [Mutation]] = [
        // The note of a secret's readers has no meaning once a generation has been published.
        "deleted-login.json": [.delete, .older],
        // Nothing else records that these were written.
        "claims.json": [.delete, .older], "backup-request.json": [.delete, .older],
        "proof.json": [.delete, .older], "drift.json": [.delete, .older],
        // A merge takes values only from the file and the current spec, whatever its base is.
        "applied": [.delete, .older],
        // One only wakes machines, and the other only saves testing the store again.
        "changed": Mutation.allCases, "kopslite-store.json": Mutation.allCases,
    ]

    /// Gives a cluster two versions of each kind of object, and returns the older ones.
    private func live(_ bench: inout Bench, address: String) async throws -> Objects {
        var older: Objects = [:]
        bench.cloud = TestCloud(isReal: true)
        for size in 1...2 {
            older = await bench.store.objects
            bench.files["secret"] = "\(size)"
            try await bench.edit("ig nodes", "maxSize: \(size)", "maxSize: \(size + 1)")
            for line in ["create secret login -f secret", "create keypair kubernetes-ca"] {
                try await bench.succeed("\(line) --name \(name) --force")
            }
            try await bench.succeed("update cluster \(name) --yes")
            try await report(generation: size + 1, address: "\(address)\(size)", in: bench)
        }
        try await backUp(Array(address.utf8), in: bench)
        return older
    }

    private func backUp(_ snapshot: [UInt8], in bench: Bench) async throws {
        let record = BackupRecord(
            name: BackupName(taken: bench.now, revision: 1),
            source: BackupSource(clusterName: name, etcdCluster: "main", identity: "0123", epoch: 1),
            member: "a",
            etcdRelease: "3.4.23",
            reason: .scheduled,
            taken: bench.now.formatted(.iso8601),
            snapshot: SnapshotFacts(
                size: Int64(snapshot.count),
                sha256: snapshot.sha256,
                hash: 1,
                revision: 1,
                keys: 1,
                records: 1,
                hashKV: KVHash(hash: 1, compactRevision: -1)
            ),
            chunks: [BackupChunk(name: "0", size: snapshot.count, sha256: snapshot.sha256)],
            encryption: nil
        )
        let proof = BackupProof(
            tried: bench.now,
            etcdRelease: "3.4.23",
            record: try record.digest(),
            comparedHash: true,
            damage: nil
        )
        for (object, bytes) in try ["0": snapshot, "meta.json": record.encoded(), "proof.json": proof.encoded()] {
            let key = try ClusterLayout(clusterName: name).backup("\(record.name)", object, of: "main")
            try await bench.authenticated.write(bytes, to: key, when: .absent)
        }
    }

    /// Writes what the machines would.
    private func report(generation: Int, address: String, in bench: Bench) async throws {
        let (store, layout, machine) = (bench.authenticated, ClusterLayout(clusterName: name), TestMachine.name)
        for var status in [AgentStatus.sample("nodes-1", .converged), .sample(machine, .converged)] {
            status.generation = generation
            try await bench.report(status)
        }
        try await MachineAddresses(store: store, layout: layout).change { $0[machine] = address }
        try await APIEndpoints(store: store, layout: layout).publish(
            .init(address: address, port: 443, updated: bench.now),
            of: machine
        )
        var record = ClusterRecord(clusterName: name, etcdCluster: "main", id: "0123", founder: "a")
        record.members["a"] = MemberRecord(incarnation: generation, state: .voter, etcdID: 1)
        (record.fence, record.commandNumber) = (generation, generation)
        let member = MemberReport(
            machine: machine,
            address: address,
            clientURL: "https://\(address):2379",
            data: .good,
            incarnation: generation,
            isRunning: true
        )
        try await store.write(encodeForStore(record), to: layout.etcdIdentity("main"), when: .always)
        try await store.write(encodeForStore(member), to: layout.etcdRegister("main", "reports/a.json"), when: .always)
        try await writeOtherObjects(number: generation, to: store, at: bench.now)
    }

    private func writeOtherObjects(number: Int, to store: any StateStore, at now: Date) async throws {
        let (layout, machine) = (ClusterLayout(clusterName: name), TestMachine.name)
        func write<Value>(_ value: Value, to slot: Slot<Value>) async throws {
            try await store.write(encodeForStore(value), to: layout.etcdRegister("main", slot.path), when: .always)
        }
        var command = OperatorCommand(id: "\(number)", restore: nil)
        command.number = number
        try await write(command, to: .command)
        try await write(LeaderLease(holder: "\(machine)-1", token: number, renewals: 0), to: .lease)
        try await write(
            VolumeClaims(epoch: number, holders: ["a": .init(machine: machine, epoch: number)]),
            to: .claims
        )
        try await write(BackupRequest(asked: number, answered: number), to: .backupRequest)
        try await store.write(Array("\(number)".utf8), to: layout.changeMarker(), when: .always)
        let drift = DriftReport(
            instance: "nodes-1",
            instanceGroup: "nodes",
            role: .node,
            generation: number,
            checked: now,
            total: 1,
            digest: "",
            differences: []
        )
        try await store.write(drift.encoded(), to: layout.drift(on: drift.instance), when: .always)
    }

    @Test func anAlteredBackupFailsTheCheckOfTheWholeStore() async throws {
        let bench = try await Bench.withGeneration()
        try await backUp([1], in: bench)
        let chunk = try ClusterLayout(clusterName: name).backup(
            "\(BackupName(taken: bench.now, revision: 1))",
            "0",
            of: "main"
        )
        try await bench.store.write([2], to: chunk, when: .always)
        let report = try await ValidationReport.validating(
            bench.repository.resolved(name),
            in: bench.repository,
            world: bench,
            checksWholeStore: true
        )
        #expect(report.problems.map(\.message).contains("\(chunk) is missing or altered"))
    }

    @Test(arguments: [KeysetName.kubernetes, KeysetName.serviceAccount])
    func noControlPlaneTakesAKeysetThatSomebodyElseHasSealed(keyset: String) async throws {
        let bench = try await Bench.withGeneration()
        let machine = try await controlPlane(in: bench)
        let sealed = try await machine.run(sealed: nil, clock: SimulatedClock()).inputs
        let forged = try KeysetGenerator.certificateAuthority(
            name: keyset,
            commonName: "evil",
            now: bench.now,
            years: 1
        )
        // Sealing uses only public keys, and this store adds no code.
        try await ClusterSecrets(
            store: bench.store,
            layout: ClusterLayout(clusterName: name),
            keyring: bench.repository.currentKeyring(of: name)
        )
        .write(forged, when: .always)
        #expect(
            await refusalCode { _ = try await machine.run(sealed: nil, clock: SimulatedClock()) }
                == "secret-unpublished"
        )
        let outcome = try await machine.run(sealed: sealed, clock: SimulatedClock())
        #expect(outcome.inputs == sealed && outcome.obstacle?.code == "secret-unpublished")
    }

    @Test(arguments: Mutation.allCases) func everyObject(_ mutation: Mutation) async throws {
        var others: Objects = [:]
        if mutation == .swap {
            try await Bench.withOwnKeyring { other in
                _ = try await live(&other, address: "10.64.0.2")
                others = await other.store.objects
            }
        }
        try await Bench.withOwnKeyring { bench in
            let older = try await live(&bench, address: "10.64.0.1")
            let whole = await bench.store.objects
            let before = await lines(of: bench)
            let machine = try await controlPlane(in: bench)
            let sealed = try await machine.run(sealed: nil, clock: SimulatedClock()).inputs
            let published = try #require(await signable(by: bench))
            var kinds: Set<String> = []
            for (key, object) in whole.sorted(by: { $0.key < $1.key }) {
                let bytes: [UInt8]? =
                    switch mutation {
                    case .flip: flipped(object.bytes)
                    case .delete: nil
                    case .older: (older[key] ?? object).bytes
                    case .swap: (others[key] ?? object).bytes
                    }
                guard bytes != object.bytes, kinds.insert(kind(of: key)).inserted || Seeded.isThorough else { continue }
                var mutated = whole
                mutated[key] = bytes.map { StoredObject(bytes: $0, version: ObjectVersion("mutated")) }
                await bench.store.restore(mutated)
                let news = await lines(of: bench).subtracting(before).joined(separator: "\n")
                if ProtectedObject(at: key) == .etcdRecord, [.flip, .swap].contains(mutation) {
                    let found = try await bench.authenticated.read(key)
                    #expect(found?.isRejected == true, "\(key)")
                }
                let isApplied = key.parts.starts(with: [name, "applied"])
                let isMoot = Self.unnoticed[isApplied ? "applied" : key.parts.last ?? ""]?.contains(mutation) == true
                #expect(isMoot || words(for: key).contains { news.contains($0) }, "\(key): \(news)")
                let isUnmoved = try await machine.run(sealed: sealed, clock: SimulatedClock()).inputs == sealed
                #expect(isUnmoved, "a machine follows \(key)")
                let fresh = try? await machine.run(sealed: nil, clock: SimulatedClock()).inputs
                #expect(fresh == nil || fresh == sealed, "a new machine follows \(key)")
                let isSame = await signable(by: bench) ?? published == published
                #expect(isSame, "an update signs \(key)")
            }
            #expect(kinds.count > 10)
        }
    }

    /// nodeup on the machine that reads the most.
    private func controlPlane(in bench: Bench) async throws -> Acquisition {
        let keyring = try await bench.repository.currentKeyring(of: name)
        var boot = BootConfig(
            store: bench.store.url,
            clusterName: name,
            instanceGroup: "control-plane-local-a",
            instance: TestMachine.name,
            address: "10.64.0.12",
            trust: keyring.trust
        )
        boot.minimumGeneration = try await bench.repository.generations(of: name).current().number
        return Acquisition(
            boot: boot,
            store: bench.store,
            facts: NodeFacts(cgroupVersion: 2, isContainer: true, conntrackWritable: false),
            readerKey: { try keyring.key(of: .controlPlane) },
            now: { bench.now }
        )
    }

    /// The objects that an update would publish; `nil` if it refuses.
    private func signable(by bench: Bench) async -> [String: [UInt8]]? {
        guard let cluster = try? await bench.repository.resolved(name) else { return nil }
        return try? await ClusterUpdate(UpdateRequest(repository: bench.repository, cluster: cluster), in: bench).plan()
            .desired.objects
    }

    private func lines(of bench: Bench) async -> Set<String> {
        let lines = await bench.run("validate cluster \(name) --whole-store").text.split(separator: "\n")
        return Set(lines.map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") })
    }

    private func flipped(_ bytes: [UInt8]) -> [UInt8] {
        var bytes = bytes
        bytes[bytes.count / 2] ^= 1
        return bytes
    }

    /// Objects that differ only in the name of a keyset or of a generation's file; `make soak` takes all of them.
    private func kind(of key: StoreKey) -> String {
        let isKeyset = KeysetName.controlPlane.contains { key.parts.last == "\($0).json" }
        return (isKeyset ? key.parts.dropLast() : key.parts.prefix(key.parts.contains("generations") ? 4 : .max))
            .joined(
                separator: "/"
            )
    }

    /// The ways in which a message may name an object.
    private func words(for key: StoreKey) -> [String] {
        let parts = Array(key.parts.dropFirst())
        let file = parts[parts.count - 1].replacing(".json", with: "")
        return switch parts[0] {
        case "head": ["the head of", "no published generation", "older than generation 3"]
        case "generations" where file == "manifest": ["the manifest"]
        case "generations": ["\(parts[3...].joined(separator: "/")) of generation \(parts[1])"]
        case "status" where file != "drift": [parts[1]]
        default: [key.description, "private keys of \(file)", "instance group \(file)", "spec of \(name)"]
        }
    }
}
