// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import NodeTesting
import StateStore
import Synchronization
import SystemPackage
import Testing

@testable import ClusterState
@testable import KopsLite

/// Compares a text with a golden file; `UPDATE_GOLDEN=1` rewrites the file, but the test still fails.
func expectGolden(_ printed: String, _ name: String, source: SourceLocation = #_sourceLocation) throws {
    // The digest of a plan depends on the cluster's keys, which are new in each run.
    let text = printed.replacing(#/--expect-plan [0-9a-f]{64}/#, with: "--expect-plan DIGEST")
    let file = URL(fileURLWithPath: inRepository("Tests/KopsLiteTests/Golden/\(name)"))
    let found = (try? Data(contentsOf: file)).map { String(decoding: $0, as: UTF8.self) }
    if found != text, ProcessInfo.processInfo.environment["UPDATE_GOLDEN"] == "1" {
        try FileManager.default.createDirectory(
            at: file.deletingLastPathComponent(),
            withIntermediateDirectories: true
        )
        try Data(text.utf8).write(to: file)
    }
    #expect(text == found, "\(name) differs", sourceLocation: source)
}

/// A cloud in memory.
actor TestCloud: MachineControl {
    nonisolated let name = "local"
    private(set) var machines: [CloudInventory.Machine]
    /// How often somebody has looked at the machines.
    private(set) var looks = 0
    /// Whether the cloud creates and deletes machines as requested.
    private let isReal: Bool
    /// The user-data of the machine that was launched last.
    private(set) var userData = ""
    private(set) var nodeup: [UInt8]?
    private(set) var deleted: [String] = []
    /// The output of commands, by machine and command line.
    private let outputs: [String: [UInt8]]
    /// What else commands do, given the machine and the command line.
    private let onExecute: @Sendable (String) async -> Void
    /// What was done to machines, such as `delete machine nodes-1`.
    private(set) var log: [String] = []

    init(
        machines: [CloudInventory.Machine] = [],
        outputs: [String: [UInt8]] = [:],
        isReal: Bool = false,
        onExecute: @escaping @Sendable (String) async -> Void = { _ in }
    ) {
        self.machines = machines
        self.outputs = outputs
        self.isReal = isReal
        self.onExecute = onExecute
    }

    /// The resources at one moment.
    struct Snapshot: CloudSnapshot {
        let machines: [CloudInventory.Machine]
        let isReal: Bool

        var inventory: CloudInventory {
            CloudInventory(
                machines: machines,
                volumes: machines.isEmpty ? [] : ["a.etcd-main"],
                networks: machines.isEmpty ? [] : ["demo"]
            )
        }

        func plan(_ desired: DesiredCloud) -> [PlanEntry] {
            guard isReal else { return [] }
            let surplus = machines.map(\.name).filter { name in
                !desired.retained.contains(name) && !desired.machines.contains { $0.name == name }
            }
            let changes = desired.machines.compactMap { wanted -> PlanEntry? in
                guard let found = machines.first(where: { $0.name == wanted.name }) else {
                    return PlanEntry(.create, "machine", wanted.name)
                }
                return found.state == "running" ? nil : PlanEntry(.start, "machine", wanted.name)
            }
            return (changes + surplus.map { PlanEntry(.delete, "machine", $0) }).sorted()
        }
    }

    private func look() -> Snapshot {
        looks += 1
        return Snapshot(machines: machines, isReal: isReal)
    }

    func snapshot(of clusterName: String) -> any CloudSnapshot { look() }
    func apply(
        _ desired: DesiredCloud,
        approved: [PlanEntry],
        progress: @Sendable (PlanEntry) -> Void
    ) {
        for change in look().plan(desired) {
            #expect(approved.contains(change), "\(change) was not planned")
            progress(change)
            log.append(change.description)
            machines.removeAll { $0.name == change.name }
            guard let wanted = desired.machines.first(where: { $0.name == change.name }) else { continue }
            (userData, nodeup) = (wanted.userData, desired.nodeup)
            machines.append(
                CloudInventory.Machine(
                    name: wanted.name,
                    instanceGroup: wanted.instanceGroup,
                    role: wanted.role,
                    zone: wanted.zone,
                    address: "10.64.0.\(machines.count + 10)",
                    state: "running"
                )
            )
        }
    }
    func delete(_ clusterName: String, progress: @Sendable (PlanEntry) -> Void) {
        deleted.append(clusterName)
        for machine in machines { progress(PlanEntry(.delete, "machine", machine.name)) }
        machines = []
    }

    func stop(machine: String, of clusterName: String) { set("stopped", machine) }
    func start(machine: String, of clusterName: String) { set("running", machine) }
    private func set(_ state: String, _ machine: String) {
        for index in machines.indices where machines[index].name == machine { machines[index].state = state }
    }
    func deleteMachine(_ machine: String, of clusterName: String) {
        log.append("delete machine \(machine)")
        machines.removeAll { $0.name == machine }
    }
    func execute(_ arguments: [String], in machine: String, of clusterName: String) async -> Execution {
        let line = "\(machine) \(arguments.joined(separator: " "))"
        await onExecute(line)
        let output = outputs[line]
        return Execution(status: output == nil ? 1 : 0, standardOutput: output ?? [])
    }
    func console(of machine: String, of clusterName: String) -> [UInt8] { [] }
}

/// A clock that only advances when somebody sleeps, and runs a closure each time.
final class TestClock: Clock, Sendable {
    typealias Instant = ContinuousClock.Instant
    private let state: Mutex<Instant>
    private let onSleep: @Sendable (Int) async -> Void
    private let sleeps = Mutex(0)

    init(onSleep: @escaping @Sendable (Int) async -> Void = { _ in }) {
        state = Mutex(ContinuousClock.now)
        self.onSleep = onSleep
    }

    var now: Instant { state.withLock { $0 } }
    var minimumResolution: Duration { .nanoseconds(1) }

    func sleep(until deadline: Instant, tolerance: Duration?) async throws {
        let number = sleeps.withLock { count in
            count += 1
            return count
        }
        await onSleep(number)
        state.withLock { $0 = max($0, deadline) }
    }
}

/// The output of a command.
final class Transcript: Sendable {
    private let text = Mutex((output: "", notes: ""))

    var output: String { text.withLock { $0.output } }
    var notes: String { text.withLock { $0.notes } }

    func console(isTerminal: Bool = false) -> Console {
        Console(
            rawOutput: { words in self.text.withLock { $0.output += words } },
            rawError: { words in self.text.withLock { $0.notes += words } },
            isTerminal: isTerminal
        )
    }
}

/// Everything a command needs, replaced for tests.
struct Bench: World {
    var store = TestStore()
    var secondStore = TestStore(url: "file:///second")
    /// What is at the second store's URL instead, such as a bucket of a server.
    var secondBucket: (any StateStore)?
    /// A real directory, below which stores can be opened.
    var directory: String?
    var cloud = TestCloud()
    var fileRepository = RepositoryHTTP()
    var kube = TestKube()
    var shell: any RemoteShell = TestShell()
    var agents: [String: [UInt8]] = [:]
    var kubeFailure: String?
    /// Whether a control-plane machine has published its address.
    var hasEndpoint: @Sendable () -> Bool = { true }
    var files: [String: String] = [:]
    var environment = ["KOPS_STATE_STORE": "memory://store/", "KOPSLITE_TRUSTED_REPOSITORIES": RepositoryHTTP.url]
    var clock: any Clock<Duration> = TestClock()
    var isTerminal = false
    var keyringDirectory: String?
    var now = Date(timeIntervalSince1970: 1_700_000_000)
    var author = "test@host"

    /// Records strings.
    final class Recorder: Sendable {
        private let items = Mutex<[String]>([])
        var all: [String] { items.withLock { $0 } }
        func add(_ item: String) { items.withLock { $0.append(item) } }
    }

    struct Result: Sendable {
        var code: Int32
        var output: String
        var notes: String
        /// Both streams and the exit code, for a golden file.
        var text: String { output + (notes.isEmpty ? "" : "[stderr]\n" + notes) + "[exit \(code)]\n" }
    }

    func run(_ line: String...) async -> Result {
        let transcript = Transcript()
        let context = CommandContext(world: self, console: transcript.console(isTerminal: isTerminal)) { path in
            guard let text = files[path] else { throw CommandFailure("\(path) does not exist") }
            return Array(text.utf8)
        }
        let arguments = line.flatMap { $0.split(separator: " ").map(String.init) }
        let code = await Runner(context: context, parse: ParsedCommands.parse).run(arguments)
        return Result(code: code, output: transcript.output, notes: transcript.notes)
    }

    /// The store as somebody with the keyring uses it.
    var authenticated: any StateStore { repository.store }
    var repository: ClusterRepository { ClusterRepository(store: store, keyringDirectory: keyringDirectory) }

    var http: any HTTPClient { fileRepository }

    func store(at url: String, credentialsFile: String?) throws -> any StateStore {
        if url == secondStore.url { return secondBucket ?? secondStore }
        if let directory, url.hasPrefix("file://\(directory)/") { return try FileStore(url: url) }
        guard url == store.url else { throw StoreError.badURL(url, reason: "is not the test's") }
        return store
    }

    func agent(named name: String) -> [UInt8]? { agents[name] }

    func cloud(named name: String) -> any Cloud { cloud }

    func kubeAPI(of cluster: ResolvedCluster, in repository: ClusterRepository) throws -> any KubernetesAPI {
        if let kubeFailure { throw CommandFailure(kubeFailure) }
        return kube
    }

    func adminCredentials(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        lifetime: Duration
    ) async throws -> AdminCredentials {
        guard hasEndpoint() else { throw Failure(.waiting, code: "no-api-endpoint", "there is no address yet") }
        return AdminCredentials(
            server: "https://\(cluster.cluster.spec.masterPublicName ?? "")",
            serverName: nil,
            authorities: "CA\n",
            certificate: "CERT\n",
            privateKey: "KEY\n"
        )
    }

    /// Creates demo.example.com and publishes its first generation.
    static func withGeneration(keyringDirectory: String? = nil) async throws -> Bench {
        let bench = Bench(keyringDirectory: keyringDirectory)
        let declared = await bench.run(
            "create cluster demo.example.com --zones local-a --node-count 1 --kubernetes-version 1.20.2 --file-repository",
            RepositoryHTTP.url
        )
        try #require(declared.code == 0, "\(declared.text)")
        let updated = await bench.run("update cluster demo.example.com --yes")
        try #require(updated.code == 0, "\(updated.text)")
        return bench
    }

    /// Runs a test on such a cluster, with the keyring in a temporary directory.
    static func withOwnKeyring(_ body: (inout Bench) async throws -> Void) async throws {
        let directory = NSTemporaryDirectory() + "keyrings-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var bench = try await withGeneration(keyringDirectory: directory)
        try await body(&bench)
    }

    /// The key of a machine, as it would be launched now.
    func machineKey(_ machine: String) async throws -> MachineKey {
        let printed = try await succeed("toolbox machine-key demo.example.com --machine \(machine) --address 10.64.0.2")
        return try JSONDecoder().decode(MachineKey.self, from: Data(printed.utf8))
    }

    /// Writes a report as a machine with some key, or none, would; by default to the report's own place.
    func report(_ status: AgentStatus, with key: MachineKey?, as machine: String? = nil) async throws {
        let place = try ClusterLayout(clusterName: "demo.example.com").status(
            of: status.agent,
            on: machine ?? status.instance
        )
        let bytes = try status.encoded()
        try await store.write(
            key.map { ObjectAuthenticator($0).adding(to: bytes, at: place) } ?? bytes,
            to: place,
            when: .always
        )
    }

    /// Edits an object as `get` prints it, and replaces it.
    mutating func edit(_ what: String, _ old: String, _ new: String) async throws {
        let shown = await run("get \(what) --name demo.example.com -o yaml").exited(0).output
        try #require(shown.contains(old), "\(shown)")
        files["edited.yaml"] = shown.replacing(old, with: new)
        let replaced = await run("replace -f edited.yaml")
        try #require(replaced.code == 0, "\(replaced.text)")
    }

    /// Creates demo.example.com.
    static func withCluster(_ options: String = "--zones local-a --node-count 1") async throws -> Bench {
        let bench = Bench()
        let result = await bench.run("create cluster demo.example.com --kubernetes-version 1.20.2 \(options)")
        try #require(result.code == 0, "\(result.text)")
        return bench
    }

    /// Publishes generations of demo.example.com, signed with a trusted key.
    func publish(generations count: Int) async throws {
        let layout = ClusterLayout(clusterName: "demo.example.com")
        let key = SigningKey(notAfter: .distantFuture)
        try await store.write(ClusterSecrets.encoded([key.trusted]), to: layout.trust(), when: .always)
        let writer = GenerationWriter(store: store, layout: layout, signers: [key], author: "test@host")
        var head: PublishedHead?
        for number in 1..<(count + 1) {
            head = try await writer.publish(
                objects: ["nodes/nodes.json": [UInt8(truncatingIfNeeded: number)]],
                previous: head,
                message: "update cluster",
                now: Date(timeIntervalSince1970: 1_700_000_000)
            )
        }
    }

    func report(_ status: AgentStatus) async throws {
        let key = try ClusterLayout(clusterName: "demo.example.com").status(of: status.agent, on: status.instance)
        try await authenticated.write(try status.encoded(), to: key, when: .always)
    }
}

extension AgentStatus {
    static func sample(
        _ instance: String,
        _ phase: AgentPhase,
        agent: String = "nodeup",
        done: Int = 0,
        total: Int = 0,
        activity: String = "",
        failure: AgentFailure? = nil,
        age: Double = 0
    ) -> AgentStatus {
        let time = Date(timeIntervalSince1970: 1_700_000_000)
        var status = AgentStatus(
            agent: agent,
            instance: instance,
            instanceGroup: String(instance.dropLast(2)),
            role: instance.hasPrefix("control") ? .controlPlane : .node,
            generation: 1,
            phase: phase,
            activity: activity,
            tasksDone: done,
            tasksTotal: total,
            failure: failure,
            started: time.addingTimeInterval(-age),
            updated: time.addingTimeInterval(-age)
        )
        status.featureLevel = FeatureLevel.current
        return status
    }
}
