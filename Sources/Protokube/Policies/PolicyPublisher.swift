// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders
import Policies

/// Keeps the `PolicyPublication` in line with the policies, beside the pipeline, which may be busy for seconds.
///
/// Every control plane does so. Pods and namespaces are watched only while there is a policy, and nothing is written
/// while a watch fails. A change of the spec reaches the machines one by one, so it also publishes against its own
/// settings while any Node enforces policies.
struct PolicyPublisher: Sendable {
    struct Settings: Equatable {
        var isEnabled: Bool
        /// The nodes, if their packets go through a tunnel.
        var tunnels: [PodRouteTable.Entry] = []
    }

    private let client: @Sendable () async throws -> KubeClient
    private let nodes: Informer
    private let published: Informer
    /// Of the policies, the namespaces and the pods.
    private let sources: [Informer]
    private let turns = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    private let settings = SharedValue<Settings>()
    private let isStale = SharedValue<Bool>()
    private let outcome = SharedValue<Result<Void, any Error>>()

    /// How long a watch may be behind that of another control plane before it starts anew.
    private static let lag = Duration.seconds(3)

    init(nodes: Informer, client: @escaping @Sendable () async throws -> KubeClient) {
        (self.nodes, self.client) = (nodes, client)
        let path = "\(PolicyConfigMaps.collection)?labelSelector=\(PolicyConfigMaps.label)"
        published = Informer(path, fields: ["metadata": ["annotations": .all], "data": .all], client: client)
        sources = [
            Informer(NetworkPolicy.collection, fields: NetworkPolicy.fields, client: client),
            Informer("/api/v1/namespaces", fields: ["metadata": ["labels": .all]], client: client),
            Informer(PolicyPod.collection, fields: PolicyPod.fields, client: client),
        ]
    }

    /// Starts to publish, or has the ConfigMaps compared again.
    ///
    /// - Throws: The failure of the last pass or of a watch.
    func keep(_ wanted: Settings) throws {
        settings.value = wanted
        turns.continuation.yield()
        try outcome.value?.get()
        if let failure = ([published] + sources).compactMap(\.failure).first { throw failure }
    }

    /// Runs until the task is cancelled.
    func run(on clock: any Clock<Duration>) async {
        var watches = Watches(clock: clock)
        var resolved: (publication: PolicyPublication, snapshots: [Informer.Snapshot])?
        var last: Settings?
        let elapsed = clock.stopwatch()
        var ahead = (versions: Set<String>(), since: Duration.zero)
        for await _ in turns.stream {
            guard var settings = settings.value else { continue }
            if !settings.isEnabled {
                guard let nodes = nodes.current else { continue }
                settings.isEnabled = nodes.objects.values.contains { Enforcement(of: $0) != nil }
            }
            if exchange(&last, with: settings) != settings { isStale.value = true }
            await watches.keep(published, running: true) { turns.continuation.yield() }
            let needed = !settings.isEnabled ? 0 : sources[0].last?.objects.isEmpty == false ? sources.count : 1
            await watch(first: needed, in: &watches)
            guard published.current != nil, sources.prefix(needed).allSatisfy({ $0.current != nil }) else { continue }
            do {
                if isStale.value == true || resolved == nil {
                    (isStale.value, resolved) = (false, nil)
                    resolved = try resolve(settings)
                }
                guard let (publication, snapshots) = resolved else { continue }
                let writer = PolicyWriter(
                    maps: StampedConfigMaps(stamp: PolicyWriter.stamp, versions: snapshots.map(\.version)),
                    found: { published.last?.objects ?? [:] },
                    client: try await client()
                )
                let left = try await writer.write(publication, of: snapshots.first?.objects ?? [:])
                outcome.value = .success(())
                ahead = ahead.versions.isDisjoint(with: left) ? (left, elapsed()) : ahead
                guard !left.isEmpty else { continue }
                // Without events, a watch's version stays that of its list.
                if elapsed() - ahead.since > Self.lag {
                    await watch(first: 0, in: &watches)
                    ahead.versions = []
                }
                isStale.value = true
            } catch {
                outcome.value = .failure(error)
            }
            try? await clock.sleep(for: .milliseconds(300))
            turns.continuation.yield()
        }
        watches.cancel()
    }

    private func watch(first count: Int, in watches: inout Watches) async {
        for (place, source) in sources.enumerated() {
            await watches.keep(source, running: place < count) {
                isStale.value = true
                turns.continuation.yield()
            }
        }
    }

    /// `nil` if a watch has just failed, or the first policy has just come.
    private func resolve(_ settings: Settings) throws -> (PolicyPublication, [Informer.Snapshot])? {
        guard let policies = settings.isEnabled ? sources[0].current : Informer.Snapshot() else { return nil }
        let others = policies.objects.isEmpty ? [] : sources.dropFirst().compactMap(\.current)
        guard policies.objects.isEmpty || others.count == 2 else { return nil }
        let resolver = PolicyResolver(
            policies: policies.objects.values,
            pods: (others.last?.objects ?? [:]).values,
            namespaces: (others.first?.objects ?? [:]).values,
            tunnels: settings.tunnels.compactMap { entry in entry.address.map { ($0, entry.range.base) } }
        )
        return (try PolicyPublication(resolver), [policies] + others)
    }
}

/// Informers that start and stop as they are needed.
private struct Watches {
    let clock: any Clock<Duration>
    var tasks: [ObjectIdentifier: Task<Void, Never>] = [:]

    mutating func keep(_ informer: Informer, running: Bool, changed: @escaping @Sendable () -> Void) async {
        let key = ObjectIdentifier(informer)
        if running, tasks[key] == nil {
            tasks[key] = Task { [clock] in
                await informer.run(on: clock, backoff: WatchedObjects.backoff, changed: changed)
            }
        } else if !running, let task = tasks.removeValue(forKey: key) {
            task.cancel()
            await task.value
        }
    }

    func cancel() { for task in tasks.values { task.cancel() } }
}
