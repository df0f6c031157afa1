// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders

/// Keeps the published ``PodRouteTable`` in line with the Nodes, beside the pipeline, which may be busy for seconds.
///
/// Every control plane does so, with ``StampedConfigMaps``.
struct RoutePublisher: Sendable {
    private let nodes: WatchedObjects
    private let shards: WatchedObjects
    private let client: @Sendable () async throws -> KubeClient
    private let turns = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    private let pods = SharedValue<IPv4CIDR>()
    private let outcome = SharedValue<Result<Void, any Error>>()

    /// On a shard: the resource version of the Nodes from which it was written.
    static let stamp = "kopslite.io/nodes-version"

    init(nodes: WatchedObjects, client: @escaping @Sendable () async throws -> KubeClient) {
        (self.nodes, self.client) = (nodes, client)
        let path = "\(PodRouteTable.collection)?labelSelector=\(PodRouteTable.label)"
        shards = WatchedObjects(
            Informer(path, fields: ["metadata": ["annotations": .all], "data": .all], client: client)
        )
    }

    /// Starts to publish the routes of a network, or has them compared again.
    ///
    /// - Throws: The failure of the last pass.
    func keep(_ network: IPv4CIDR) throws {
        pods.value = network
        nodes.begin()
        shards.begin()
        wake()
        try outcome.value?.get()
    }

    func wake() { turns.continuation.yield() }

    /// Runs until the task is cancelled.
    func run(on clock: any Clock<Duration>) async {
        async let _ = shards.run(on: clock) { wake() }
        for await _ in turns.stream {
            guard let pods = pods.value, let nodes = nodes.informer.current, let shards = shards.informer.current else {
                continue
            }
            var hasWritten = true
            do {
                hasWritten = try await publish(nodes, over: shards.objects, in: pods)
                outcome.value = .success(())
            } catch {
                outcome.value = .failure(error)
                try? await clock.sleep(for: .seconds(1))
                wake()
            }
            // Each write goes to every machine, so nodes that join a large cluster together share one.
            if hasWritten { try? await clock.sleep(for: min(.microseconds(200) * nodes.objects.count, .seconds(1))) }
        }
    }

    /// Writes the shards that differ, and then the marker; returns whether it has tried to write any.
    func publish(_ nodes: Informer.Snapshot, over found: [String: JSONValue], in pods: IPv4CIDR) async throws -> Bool {
        let wanted = PodRouteTable(nodes: nodes.objects.values, in: pods).shards
        let names = Set(wanted.keys).union(found.keys).subtracting([PodRouteTable.marker]).sorted()
        let differing = names.filter { wanted[$0] ?? "" != found[$0].map(PodRouteTable.text(of:)) ?? "" }
        let maps = StampedConfigMaps(stamp: Self.stamp, versions: [nodes.version])
        let due = differing.filter { !maps.isAhead(found[$0]) }
        let isComplete = found[PodRouteTable.marker] != nil
        guard !due.isEmpty || (!isComplete && differing.isEmpty) else { return false }
        let client = try await client()
        do {
            for name in due + (!isComplete && due == differing ? [PodRouteTable.marker] : []) {
                let data = JSONValue.object([PodRouteTable.key: .string(wanted[name] ?? "")])
                let labels = JSONValue.object([PodRouteTable.label: "true"])
                try await maps.write(name, labels: labels, data: data, over: found[name], with: client)
            }
        } catch let error as KubeError where [404, 409].contains(error.code) {
            // Another machine was faster, which the watch will show, or the add-on has not made the namespace yet.
        }
        return true
    }
}
