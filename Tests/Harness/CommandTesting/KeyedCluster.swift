// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import NodeBuilders
import NodeOS
import NodeTesting
import StateStore
import SystemPackage
import Testing

@testable import ClusterState
@testable import Machines
@testable import Nodeup
@testable import Protokube

/// Three control planes and a worker that keep the keys they were launched with, and use them as the agents do.
struct KeyedCluster {
    static let name = "demo.example.com"
    static let layout = ClusterLayout(clusterName: name)

    struct Machine {
        let role: InstanceRole
        let inputLoader: InputLoader
        let key: ReaderKey
        let node = FakeNode()

        /// The store as protokube sees it.
        var store: any StateStore { AuthenticatedStore(inputLoader.store, keys: NodeState(node: node)) }
        var inputs: NodeInputs { get async throws { try #require(await SealedInputs.read(from: node)) } }
    }

    private(set) var bench: Bench
    private(set) var machines: [String: Machine] = [:]
    /// The keyring as it was at first.
    let original: Keyring
    /// The key of a backup from that time.
    private let backup: SealedSecret
    private let directory: String

    var keyring: Keyring { get async throws { try await bench.repository.keyringPlace(of: Self.name).existing() } }
    var keyringFile: String { get throws { try bench.repository.keyringPlace(of: Self.name).description } }
    var recoveryFile: String { get throws { "\(try keyringFile).recovery-\(original.recovery?.id.prefix(8) ?? "")" } }
    var controlPlanes: [String] { machines.filter { $1.role == .controlPlane }.keys.sorted() }

    /// Objects that nobody writes again.
    private static var lasting: [StoreKey] {
        get throws { try [layout.backup("old", "meta.json", of: "events"), layout.etcdRegister("events", "old.json")] }
    }

    static func run(_ body: (inout KeyedCluster) async throws -> Void) async throws {
        let directory = NSTemporaryDirectory() + "keyrings-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var cluster = try await KeyedCluster(in: directory)
        try await body(&cluster)
    }

    private init(in directory: String) async throws {
        self.directory = directory
        bench = Bench(files: ["secret": "text"], keyringDirectory: directory)
        bench.environment["KOPS_CLUSTER_NAME"] = Self.name
        try await bench.succeed(
            "create cluster --zones local-a --control-plane-count 3 --node-count 1 --kubernetes-version 1.20.2"
                + " --file-repository \(RepositoryHTTP.url)",
            "update cluster --yes",
            "create secret login -f secret",
            "update cluster --yes"
        )
        original = try await bench.repository.keyringPlace(of: Self.name).existing()
        backup = try SealedSecret([7], at: Self.lasting[0], to: [original.key(of: .controlPlane).recipient])
        for key in try Self.lasting { try await bench.authenticated.write(Array("{}".utf8), to: key, when: .absent) }
        for machine in try await bench.repository.resolved(Self.name).machines { try await launch(machine.name) }
    }

    /// Launches a machine, in place of any of that name.
    mutating func launch(_ name: String) async throws {
        let secrets = try await bench.repository.secrets(of: Self.name)
        let declared = try #require(await bench.repository.resolved(Self.name).machines.first { $0.name == name })
        let (key, now) = (try ReaderKey(decoding: secrets.keyring.key(of: .init(declared.role)).encoded()), bench.now)
        let inputLoader = InputLoader(
            boot: BootConfig(
                store: bench.store.url,
                clusterName: Self.name,
                instanceGroup: declared.group,
                instance: name,
                address: "10.64.0.12",
                trust: secrets.keyring.trust
            ),
            store: bench.store,
            facts: NodeFacts(cgroupVersion: 2, isContainer: true, conntrackWritable: false),
            readerKey: { key },
            now: { now },
            machineKey: try await MachineKeyIssuer(secrets, now: now).key(of: declared)
        )
        let machine = Machine(role: declared.role, inputLoader: inputLoader, key: key)
        let path = FilePath(ReaderKey.path)
        try await machine.node.makeDirectory(path.removingLastComponent(), attributes: FileAttributes(mode: 0o700))
        try await machine.node.write(key.encoded(), to: path, attributes: FileAttributes(mode: 0o600))
        machines[name] = machine
        try await follow(name)
    }

    /// Lets a machine apply the current generation, which it must be able to.
    func follow(_ name: String) async throws {
        let machine = try #require(machines[name])
        let inputs = try await machine.inputLoader.run(sealed: nil, clock: SimulatedClock()).inputs
        #expect(inputs.secrets["login"] == Array("text".utf8))
        try await SealedInputs(node: machine.node).write(inputs)
        for agent in machine.role == .node ? ["nodeup"] : ["nodeup", "protokube"] {
            var status = AgentStatus.sample(name, .converged, agent: agent)
            status.generation = inputs.followed.number
            try await bench.report(status, with: machine.inputLoader.machineKey)
        }
    }

    /// Publishes, and lets one machine after the other follow.
    func update() async throws {
        try await bench.succeed("update cluster --yes")
        for name in machines.keys.sorted() {
            try await follow(name)
            try await expectHarmony()
        }
    }

    /// Everybody reads what anybody writes or has written.
    func expectHarmony(at place: SourceLocation = #_sourceLocation) async throws {
        let members = controlPlanes.compactMap { machines[$0] }
        let stores = members.map(\.store) + [bench.authenticated]
        var keys = try Self.lasting
        for (index, store) in stores.enumerated() {
            let key = try Self.layout.etcdRegister("events", "reports/\(index).json")
            try await store.write(Array("{}".utf8), to: key, when: .always)
            keys.append(key)
        }
        for store in stores {
            let found = try await store.read(keys).filter { !$1.isRejected }
            #expect(Set(found.keys) == Set(keys), sourceLocation: place)
        }
        for member in members {
            #expect(try backup.open(at: Self.lasting[0], with: member.key) == [7], sourceLocation: place)
        }
        let damaged = try await StatusBoard.read(of: Self.name, in: bench.authenticated).damaged
        #expect(damaged.isEmpty, sourceLocation: place)
        #expect(try await bench.repository.forgeries(of: Self.name).isEmpty, sourceLocation: place)
    }

    /// Runs a command that is killed before one of its writes and then finished; for each write, or for a sample.
    func interrupt(_ line: String) async throws {
        let (objects, copy) = (await bench.store.objects, "\(directory)-copy")
        try FileManager.default.copyItem(atPath: directory, toPath: copy)
        defer { try? FileManager.default.removeItem(atPath: copy) }
        let start = await bench.store.count
        try await bench.succeed(line)
        let (count, finished) = try await (bench.store.count - start, keyring.revision)
        for survived in 0..<count where Seeded.isThorough || [count / 3, count - 2, count - 1].contains(survived) {
            await bench.store.restore(objects)
            try FileManager.default.removeItem(atPath: directory)
            try FileManager.default.copyItem(atPath: copy, toPath: directory)
            await bench.store.failAfter(writes: survived)
            #expect(await bench.run(line).code != 0)
            await bench.store.failAfter(writes: .max)
            try await expectHarmony()
            try await bench.succeed(line)
            #expect(try await keyring.revision == finished)
            try await expectHarmony()
        }
    }
}
