// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import Monitoring
import NodeBuilders
import NodeOS
import SystemPackage

/// Follows the NetworkPolicies that are published for this machine, and keeps its table in line with them.
///
/// Nothing is opened because the API server does not answer, or because this ends.
struct PolicyRun {
    private let machine: String
    private let filter: PolicyFilter
    private let say: @Sendable (String) -> Void
    private var metrics: MetricsFile
    /// The ConfigMaps that have been stored and loaded.
    private var applied: [String: JSONValue]?
    private var known: KnownPolicies?
    /// Changes when a pod comes or goes.
    private var listings: [[ByteString]] = []
    private var nextLoad = Duration.zero
    private var nextCount = Duration.zero
    private var report: Enforcement?

    /// How often it looks for the table and at the pods.
    static let interval = Duration.seconds(1)

    init(of machine: String, filter: PolicyFilter, say: @escaping @Sendable (String) -> Void) {
        (self.machine, self.filter, self.say) = (machine, filter, say)
        metrics = MetricsFile(of: "nodeup-network", on: filter.node, log: say)
    }

    /// Runs until the task is cancelled.
    mutating func run(
        enforces: Bool,
        on clock: any Clock<Duration>,
        client: @escaping @Sendable () async throws -> KubeClient
    ) async {
        let names = [PolicyConfigMaps.namespacesName, PolicyConfigMaps.name(for: machine)].joined(separator: "%2C")
        let path = "\(PolicyConfigMaps.collection)?labelSelector=\(PolicyConfigMaps.label)%20in%20%28\(names)%29"
        let informer = Informer(path, fields: ["data": .all], client: client)
        let (turns, turn) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let note = EnforcementNote(of: machine, client: client)
        async let _ = Self.tick(turn, on: clock)
        // New pods wait for this watch, so it comes back sooner than that of the routes.
        let backoff = Backoff(first: .milliseconds(100), longest: .seconds(4))
        async let _ = enforces ? informer.run(on: clock, backoff: backoff) { [turn] in turn.yield() } : ()
        async let _ = note.run(on: clock)
        let elapsed = clock.stopwatch()
        if enforces {
            for await _ in turns { note.set(await pass(informer.current?.objects, at: elapsed())) }
        } else {
            for await _ in turns where await withdraw(telling: note) { break }
        }
    }

    /// Takes what is published, or `nil` while that is not known; returns what there is to say so far.
    mutating func pass(_ published: [String: JSONValue]?, at now: Duration) async -> Enforcement? {
        // A failure is tried again at its time, unless there is news.
        let isNew = published != nil && published != applied
        if case .failed = report {
            guard isNew || now >= nextLoad else { return report }
            nextLoad = now
        }
        do {
            try await enforce(published, isNew: isNew, at: now)
            report = known.map { $0.namespaces.isEmpty ? .idle : .enforcing }
        } catch {
            let text = ErrorReport(error).text(usage: nil)
            let failed = Enforcement.failed(Self.line(of: error))
            if report != failed { say("NetworkPolicies are not enforced as published: \(text)") }
            (report, nextLoad) = (failed, now + .seconds(3))
        }
        if now >= nextCount { await count(at: now) }
        return report
    }

    private mutating func enforce(_ published: [String: JSONValue]?, isNew: Bool, at now: Duration) async throws {
        let isDue = now >= nextLoad
        var isStale = isDue
        if isDue { try await filter.makeFolder() }
        // What cannot be read or stored leaves the former policies in force.
        let stored = await Result(awaiting: {
            guard let published, isNew || isDue else { return }
            applied = published
            let fresh = try KnownPolicies(published: published, for: machine)
            try await filter.node.write(note: fresh, to: KnownPolicies.current)
            (known, isStale) = (fresh, true)
        })
        if known?.isEmpty != true {
            var found: [[ByteString]] = []
            for folder in [CNIConfiguration.leases] + LocalPod.records.dropFirst() {
                found.append(try await filter.node.list(folder))
            }
            if try await filter.isLost() || found != listings { (listings, isStale) = (found, true) }
        }
        guard isStale else { return try stored.get() }
        let outcome = await Result(awaiting: { [filter] in try await filter.renew(again: isDue) })
        try await keep()
        try outcome.get()
        try stored.get()
        guard isDue || isNew else { return }
        try await PolicyFilter.nft(["--version"], with: filter.runner)
        guard try await filter.node.status(of: PolicyPlugin.path) != nil else {
            throw Failure(.waiting, code: "plugin-missing", "\(PolicyPlugin.path) is missing", hint: "run nodeup apply")
        }
        if isDue { nextLoad = now + NetworkRun.driftInterval }
    }

    /// Comes after the table, which must not wait for a disk.
    private func keep() async throws {
        guard let bytes = try await filter.node.readIfPresent(KnownPolicies.current),
            try await filter.node.readIfPresent(KnownPolicies.kept) != bytes
        else { return }
        try await filter.node.write(bytes, to: KnownPolicies.kept, attributes: FileAttributes(mode: 0o600))
    }

    /// Removes the table and the annotation after the spec has turned enforcement off; returns whether that is done.
    private func withdraw(telling note: EnforcementNote) async -> Bool {
        do {
            guard try await KnownPolicies.path(on: filter.node) != nil else { return true }
            try await filter.makeFolder()
            try await filter.node.write(note: KnownPolicies(), to: KnownPolicies.current)
            try await filter.renew()
            try await note.write(nil)
            try await filter.node.remove(KnownPolicies.kept)
            try await filter.node.remove(KnownPolicies.current)
            try await filter.node.remove(MetricsFile.directory.appending("nodeup-network.prom"))
            return true
        } catch {
            return false
        }
    }

    private mutating func count(at now: Duration) async {
        nextCount = now + .seconds(15)
        guard let counters = forHint({ try FilterTable(PolicyTable.name).counters() }) else { return }
        var samples = MetricSamples(of: machine)
        for direction in NetworkPolicy.Direction.allCases {
            samples.set(.policyDrops, [direction.rawValue], count: counters[PolicyTable.counter(direction)] ?? 0)
        }
        await metrics.write(samples)
    }

    /// Anyone who can list Nodes reads it, so it has none of a program's output.
    private static func line(of error: any Error) -> String {
        guard let failure = error as? Failure, failure.code.hasSuffix("-missing") else {
            return "[\(ErrorReport(error).code)] its table is not up to date; see journalctl -u nodeup-network"
        }
        return "[\(failure.code)] \(failure.message); \(failure.hint ?? "")"
    }

    private static func tick(_ turn: AsyncStream<Void>.Continuation, on clock: any Clock<Duration>) async {
        while (try? await clock.sleep(for: interval)) != nil { turn.yield() }
    }
}
