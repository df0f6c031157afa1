// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import NodeBuilders
import NodeTesting
import PKI
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Etcd
@testable import EtcdManager
@testable import EtcdRecords
@testable import Nodeup
@testable import Protokube
@testable import Rollout
@testable import Update
@testable import Validation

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

        func applied(to object: StoredObject, older: StoredObject?, foreign: StoredObject?) -> [UInt8]? {
            var flipped = object.bytes
            flipped[flipped.count / 2] ^= 1
            return switch self {
            case .flip: flipped
            case .delete: nil
            case .older: (older ?? object).bytes
            case .swap: (foreign ?? object).bytes
            }
        }
    }

    /// Gives a cluster two versions of each kind of object, and returns the older ones.
    private func live(_ bench: inout Bench, address: String) async throws -> Objects {
        var older: Objects = [:]
        bench.cloud = TestCloud(isReal: true)
        let record = try await backUp(Array(address.utf8), in: bench)
        // Two stores that were probed at the same second could not be told apart.
        try await bench.store.remove(StoreKey(StoreMarker.name), when: .always)
        bench.now += Double(address.utf8.reduce(0) { $0 + Int($1) })
        for size in 1...2 {
            older = await bench.store.objects
            bench.now += 3 * 3600
            try await prove(record, in: bench)
            bench.files["secret"] = "\(size)"
            try await bench.edit("ig nodes", "maxSize: \(size)", "maxSize: \(size + 1)")
            try await bench.succeed("set cluster \(name) spec.kubelet.maxPods=\(size)0")
            try await bench.succeed(
                "create secret gone -f secret --name \(name)",
                "delete secret gone --name \(name) --yes"
            )
            for line in ["create secret login -f secret", "create keypair kubernetes-ca", "create keypair signing"] {
                try await bench.succeed("\(line) --name \(name) --force")
            }
            try await bench.succeed("update cluster \(name) --yes")
            try await report(generation: size + 1, address: "\(address)\(size)", in: bench)
            try await RolloutLease(of: name, in: bench.repository, bench) { _ in }.release(because: "it was paused")
        }
        return older
    }

    @discardableResult
    private func backUp(
        _ snapshot: [UInt8],
        reason: BackupReason = .asked(3),
        in bench: Bench
    ) async throws -> BackupRecord {
        let record = BackupRecord(
            name: BackupName(taken: bench.now, revision: 1),
            source: BackupSource(clusterName: name, etcdCluster: "main", identity: "0123", epoch: 1),
            member: "a",
            etcdRelease: "3.4.23",
            reason: reason,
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
        for (object, bytes) in try ["0": snapshot, "meta.json": record.encoded()] {
            let key = try ClusterLayout(clusterName: name).backup("\(record.name)", object, of: "main")
            try await bench.authenticated.write(bytes, to: key, when: .absent)
        }
        return record
    }

    private func prove(_ record: BackupRecord, in bench: Bench) async throws {
        let proof = BackupProof(
            tried: bench.now,
            etcdRelease: "3.4.23",
            record: try record.digest(),
            comparedHash: true,
            damage: nil
        )
        try await EtcdPlace(name, "main", in: bench.authenticated).backups.write(proof, of: record.name)
    }

    /// Writes what the machines would.
    private func report(generation: Int, address: String, in bench: Bench) async throws {
        let (store, layout, machine) = (bench.authenticated, ClusterLayout(clusterName: name), TestMachine.name)
        for var status in [
            AgentStatus.sample("nodes-1", .converged), .sample(machine, .converged),
            .sample(machine, .converged, agent: "protokube"),
        ] {
            status.generation = generation
            try await bench.report(status)
        }
        try await MachineAddresses(store: store, layout: layout).change { $0[machine] = address }
        try await APIEndpoints(store: store, layout: layout).publish(
            bench.repository.currentKeyring(of: name).key(of: .controlPlane).signing(
                .init(address: address, port: 443, updated: bench.now),
                of: machine
            ),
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
            VolumeClaims(
                epoch: number,
                holders: ["a": .init(machine: number == 3 ? machine : "former", epoch: number)]
            ),
            to: .claims
        )
        try await write(BackupRequest(asked: number, answered: number), to: .backupRequest)
        _ = try await ChangeMarker(store: store, layout: layout).version()
        await ChangeMarker(store: store, layout: layout).touch()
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
        try await bench.forge(forged)
        #expect(
            await refusalCode { _ = try await machine.run(sealed: nil, clock: SimulatedClock()) }
                == "secret-unpublished"
        )
        let outcome = try await machine.run(sealed: sealed, clock: SimulatedClock())
        #expect(outcome.inputs == sealed && outcome.obstacle?.code == "secret-unpublished")
    }

    @Test(.tier(.store), arguments: Mutation.allCases) func everyObject(_ mutation: Mutation) async throws {
        var others: Objects = [:]
        if mutation == .swap {
            try await Bench.withOwnKeyring { other in
                _ = try await live(&other, address: "10.64.0.2")
                others = await other.store.objects
            }
        }
        try await Bench.withOwnKeyring { bench in
            let earlier = try await live(&bench, address: "10.64.0.1")
            let whole = await bench.store.objects
            let older = try renamingRecoveryCopy(in: earlier, as: whole)
            if mutation == .swap { others = try renamingRecoveryCopy(in: others, as: whole) }
            let before = await lines(of: bench)
            var machines: [(nodeup: InputLoader, sealed: NodeInputs)] = []
            for nodeup in try await [controlPlane(in: bench), worker(in: bench)] {
                machines.append((nodeup, try await nodeup.run(sealed: nil, clock: SimulatedClock()).inputs))
            }
            let published = try #require(await signable(by: bench))
            var kinds: Set<String> = []
            for (key, object) in whole.sorted(by: { $0.key < $1.key }) {
                let bytes = mutation.applied(to: object, older: older[key], foreign: others[key])
                guard bytes != object.bytes, kinds.insert(kind(of: key)).inserted || Seeded.isThorough else { continue }
                var mutated = whole
                mutated[key] = bytes.map { StoredObject(bytes: $0, version: ObjectVersion("mutated")) }
                await bench.store.restore(mutated)
                let news = await lines(of: bench).subtracting(before).joined(separator: "\n")
                if ProtectedObject(at: key) == .etcdRecord, [.flip, .swap].contains(mutation) {
                    let found = try await bench.authenticated.read(key)
                    #expect(found?.isRejected == true, "\(key)")
                }
                #expect(words(for: key).contains { news.contains($0) }, "\(key): \(news)")
                for (nodeup, sealed) in machines {
                    let isUnmoved = try await nodeup.run(sealed: sealed, clock: SimulatedClock()).inputs == sealed
                    #expect(isUnmoved, "\(nodeup.boot.instance) follows \(key)")
                    let fresh = try? await nodeup.run(sealed: nil, clock: SimulatedClock()).inputs
                    // A new worker cannot know that the control plane has moved; it verifies the server that it finds there.
                    let isMisled =
                        mutation == .older && key.parts[1] == "discovery" && fresh?.apiAddresses == ["10.64.0.11"]
                    #expect(fresh == nil || fresh == sealed || isMisled, "a new \(nodeup.boot.instance) follows \(key)")
                }
                let isSame = await signable(by: bench) ?? published == published
                #expect(isSame, "an update signs \(key)")
            }
            let skipped = Set(whole.keys.map(kind)).subtracting(kinds).filter { !$0.contains("/generations/") }
            let writtenOnce = ["0", "meta.json", "control-plane-local-a.json", StoreMarker.name]
            #expect(
                skipped.map { $0.split(separator: "/").last.map(String.init) ?? "" }.sorted()
                    == (mutation == .older ? writtenOnce.sorted() : [])
            )
            // A generation's files are skipped where both clusters have the same bytes.
            #expect(mutation != .swap || Set(others.keys) == Set(whole.keys))
        }
    }

    /// Each recovery copy has a name of its own, so another one takes its place only under that name.
    private func renamingRecoveryCopy(in objects: Objects, as current: Objects) throws -> Objects {
        let folder = try ClusterLayout(clusterName: name).recoveryCopies()
        let source = try #require(objects.keys.first { $0.parts.starts(with: folder.parts) })
        let target = try #require(current.keys.first { $0.parts.starts(with: folder.parts) })
        var renamed = objects
        renamed[target] = renamed.removeValue(forKey: source)
        return renamed
    }

    /// A bare-metal cluster with its agents in the store and a machine that has joined, and its objects from before that.
    private func metal() async throws -> (bench: Bench, older: Objects) {
        var bench = Bench(agents: ["nodeup": [1], "protokube": [2]])
        bench.environment["KOPSLITE_RELEASES"] = RepositoryHTTP.url
        bench.fileRepository.lacking = ["/kopslite/"]
        try await bench.succeed("\(Bench.createMetal) --yes")
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.2")
        let ticket = try await JoinTicket(of: bench.exportJoin(), in: bench.store)
        let older = await bench.store.objects
        _ = try await ticket.redeem()
        try await bench.report(.sample("nodes-1", .converged))
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.2")
        return (bench, older)
    }

    @Test(.tier(.integration)) func everyObjectOfBareMetal() async throws {
        let ((bench, older), others) = try await (metal(), metal().bench.store.objects)
        let (whole, before) = await (bench.store.objects, lines(of: bench))
        let own = whole.filter { !Set($0.key.parts).isDisjoint(with: ["agents", "join", "machines"]) }
        #expect(own.count == 5 && !before.contains { $0.contains("join/") })
        for (key, object) in own {
            for mutation in Mutation.allCases {
                let bytes = mutation.applied(to: object, older: older[key], foreign: others[key])
                guard bytes != object.bytes else { continue }
                var mutated = whole
                mutated[key] = bytes.map { StoredObject(bytes: $0, version: ObjectVersion("mutated")) }
                await bench.store.restore(mutated)
                let news = await lines(of: bench).subtracting(before).joined(separator: "\n")
                #expect(words(for: key).contains { news.contains($0) }, "\(mutation) \(key): \(news)")
            }
        }
    }

    /// A cluster with a worker that has been admitted, and its objects from before the answer.
    private func admitted() async throws -> (bench: Bench, older: Objects) {
        let bench = try await Bench.withAdmission()
        let request = Admission.Request(recipient: ReaderKey(reader: .node).recipient, proof: [:])
        try await bench.admission().ask(request)
        let (older, keys) = try await (bench.store.objects, bench.keys(ofInstance: Bench.admittedWorker))
        try await bench.admission().grant(keys, to: request)
        try await bench.report(.sample(Bench.admittedWorker, .converged), with: keys.machine)
        return (bench, older)
    }

    @Test func anAdmission() async throws {
        let ((bench, older), others) = try await (admitted(), admitted().bench.store.objects)
        let key = try ClusterLayout(clusterName: name).admission(of: Bench.admittedWorker)
        var objects = await bench.store.objects
        let answer = try #require(objects[key])
        #expect(await !lines(of: bench).contains { $0.contains("\(key)") })
        for mutation in Mutation.allCases {
            let bytes = mutation.applied(to: answer, older: older[key], foreign: others[key])
            objects[key] = bytes.map { StoredObject(bytes: $0, version: ObjectVersion("mutated")) }
            await bench.store.restore(objects)
            #expect(await lines(of: bench).contains { $0.contains("\(key)") }, "\(mutation)")
        }
    }

    /// An operator who has only just got the keyring has the control plane's report to compare with.
    @Test(.tier(.integration), arguments: [Mutation.delete, .older]) func aNewOperatorSeesWhatTheControlPlaneHasSeen(
        _ mutation: Mutation
    ) async throws {
        try await Bench.withOwnKeyring { bench in
            let older = try await live(&bench, address: "10.64.0.1")
            let (layout, store) = (ClusterLayout(clusterName: name), bench.repository.authenticated)
            let shared = try await store.list(layout.etcd()).filter { ProtectedObject(at: $0) != nil }
            _ = try await store.read(shared)
            var status = AgentStatus.sample(TestMachine.name, .converged, agent: "protokube")
            status.stamps = try await ClusterState(boot: controlPlane(in: bench).boot, witness: store.witness) { store }
                .stamps
            try await bench.report(status)
            let whole = await bench.store.objects
            var count = 0
            for key in shared where mutation == .delete || older[key] != whole[key] {
                var mutated = whole
                mutated[key] = mutation == .older ? older[key] : nil
                await bench.store.restore(mutated)
                try await bench.repository.changeSightings(of: name) { $0 = Sightings() }
                #expect(await bench.run("validate cluster \(name)").exited(2).text.contains("\(key)"), "\(key)")
                count += 1
            }
            #expect(count >= 8)
        }
    }

    @Test func aDeletedBackupIsNamedForAWeekButAnExpiredOneIsNot() async throws {
        try await Bench.withOwnKeyring { bench throws in
            try await report(generation: 1, address: "10.64.0.11", in: bench)
            let backups = EtcdPlace(name, "main", in: bench.authenticated).backups
            var names: [BackupName] = []
            for _ in 0..<6 {
                names.append(try await backUp([1], reason: .scheduled, in: bench).name)
                bench.now += 60
            }
            func missed(_ bench: Bench) async -> [BackupName] {
                let text = await bench.run("validate cluster \(name)").exited(2).text
                return names.filter { text.contains("\($0)/meta.json") }
            }
            #expect(await missed(bench) == [])
            for name in [names[0], names[5]] { try await backups.delete(name) }
            for (days, expected) in [(0.0, [names[5]]), (6, [names[5]]), (2, [])] {
                bench.now += days * 86400
                #expect(await missed(bench) == expected)
            }
        }
    }

    @Test func aDeletedBackupThatWasAskedForIsNamedAlthoughAScheduledOneWouldHaveExpired() async throws {
        try await Bench.withOwnKeyring { bench throws in
            try await report(generation: 1, address: "10.64.0.11", in: bench)
            let asked = try await backUp([1], in: bench).name
            for _ in 0..<5 {
                bench.now += 60
                try await backUp([1], reason: .scheduled, in: bench)
            }
            #expect(await !bench.run("validate cluster \(name)").exited(2).text.contains("\(asked)/meta.json"))
            try await EtcdPlace(name, "main", in: bench.authenticated).backups.delete(asked)
            #expect(
                await bench.run("validate cluster \(name)").exited(2).text.contains(
                    "\(asked)/meta.json was there earlier"
                )
            )
        }
    }

    /// Only clusters on AWS have one.
    @Test(.tier(.store)) func anSSHCredential() async throws {
        let key = try ClusterLayout(clusterName: name).sshCredential("admin")
        let create = "create cluster --zones us-east-1c --ssh-public-key key"
        let first = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICmGj6DSTnixhIZp/KJ88vaV+GbHofYLZEpM8usqTFIi\n"
        let second = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJcB8I8j0UbUYcQ51ljUzJ2fONdyZhj2F5nZt/9hSIew\n"
        let directory = NSTemporaryDirectory() + "keyrings-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        try await AWSBench.run { fresh in
            var (bench, other) = (fresh, AWSBench(endpoint: fresh.endpoint))
            (bench.keyringDirectory, other.keyringDirectory) = (directory + "/own", directory + "/other")
            let (store, otherStore): (any StateStore, any StateStore) = (bench.store, other.store)
            for each in [bench, other] { try await each.succeed(create, input: first) }
            let older = try await store.read(key)
            let foreign = try await otherStore.read(key)
            try await bench.succeed("delete sshpublickey --yes")
            try await bench.succeed("create sshpublickey -i key", input: second)
            try await bench.succeed("update cluster --yes")
            let object = try #require(await store.read(key))
            #expect(await !bench.run("validate cluster").exited(2).text.contains("\(key)"))
            for mutation in Mutation.allCases {
                if let bytes = mutation.applied(to: object, older: older, foreign: foreign) {
                    try await store.write(bytes, to: key, when: .always)
                    #expect(await bench.run("update cluster --yes").code == 1, "\(mutation)")
                } else {
                    try await store.remove(key, when: .always)
                }
                #expect(await bench.run("validate cluster").exited(2).text.contains("\(key)"), "\(mutation)")
            }
        }
    }

    @Test(arguments: [Mutation.delete, .older])
    func theNoteOfADeletedSecretIsNamedWhileItMatters(_ mutation: Mutation) async throws {
        var bench = try await Bench.withGeneration()
        bench.files["secret"] = "text"
        try await bench.succeed("create secret login -f secret --name \(name)", "update cluster \(name) --yes")
        let key = try ClusterLayout(clusterName: name).secret("deleted-login", for: .admin)
        let older = await bench.store.objects[key]
        try await bench.succeed("delete secret login --name \(name) --yes")
        #expect(await !lines(of: bench).contains { $0.contains("login.json") })
        var objects = await bench.store.objects
        objects[key] = mutation == .older ? older : nil
        await bench.store.restore(objects)
        #expect(await lines(of: bench).contains { $0.contains("\(key)") })
    }

    /// nodeup on the machine that reads the most.
    private func controlPlane(in bench: Bench) async throws -> InputLoader {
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
        return InputLoader(
            boot: boot,
            store: bench.store,
            facts: NodeFacts(cgroupVersion: 2, isContainer: true, conntrackWritable: false),
            readerKey: { try keyring.key(of: .controlPlane) },
            now: { bench.now }
        )
    }

    private func worker(in bench: Bench) async throws -> InputLoader {
        let (controlPlane, key) = try await (
            controlPlane(in: bench), bench.repository.currentKeyring(of: name).key(of: .node)
        )
        var boot = controlPlane.boot
        (boot.instanceGroup, boot.instance) = ("nodes", "nodes-1")
        return InputLoader(
            boot: boot,
            store: bench.store,
            facts: controlPlane.facts,
            readerKey: { key },
            now: controlPlane.now,
            patience: .zero
        )
    }

    /// The objects that an update would publish; `nil` if it refuses.
    private func signable(by bench: Bench) async -> [String: [UInt8]]? {
        guard let cluster = try? await bench.repository.resolved(name) else { return nil }
        return try? await UpdatePlanner(UpdateRequest(repository: bench.repository, cluster: cluster), in: bench).plan()
            .desired.objects
    }

    private func lines(of bench: Bench) async -> Set<String> {
        let lines = await bench.run("validate cluster \(name) --whole-store").text.split(separator: "\n")
        return Set(lines.map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") })
    }

    /// Objects that differ only in the name of a keyset or of a generation's file; `make soak` takes all of them.
    private func kind(of key: StoreKey) -> String {
        let isKeyset = KeysetName.controlPlane.contains { key.parts.last == "\($0).json" }
        return (isKeyset ? key.parts.dropLast() : key.parts.prefix(key.parts.contains("generations") ? 5 : .max))
            .joined(
                separator: "/"
            )
    }

    /// The ways in which a message may name an object.
    private func words(for key: StoreKey) -> [String] {
        let parts = Array(key.parts.dropFirst())
        guard !parts.isEmpty else { return [key.description] }
        let file = parts[parts.count - 1].replacing(".json", with: "")
        return switch parts[0] {
        case "agents": ["agents/\(parts[1])"]
        case "head": ["the head of", "no published generation", "older than generation 3"]
        case "generations" where file == "manifest": ["the manifest"]
        case "generations": ["\(parts[3...].joined(separator: "/")) of generation \(parts[1])"]
        case "spec": [key.description, file == "cluster" ? "spec of \(name)" : "instance group \(file)"]
        default: [key.description, "private keys of \(file)"]
        }
    }
}
