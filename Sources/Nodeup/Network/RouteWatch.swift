// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders
import Synchronization

/// Follows the table of routes that control planes publish, or the Nodes themselves while there is none.
///
/// There is none in the first seconds of a cluster.
final class RouteWatch: Sendable {
    private let published: Informer
    private let nodes: Informer
    private let pods: IPv4CIDR
    /// Whether a table that this machine has read before has been forbidden for a minute.
    private let isLockedOut = Mutex(false)

    private static let nodeFields: FieldMask = [
        "metadata": ["creationTimestamp": .all], "spec": ["podCIDR": .all], "status": ["addresses": .all],
    ]

    init(pods: IPv4CIDR, client: @escaping @Sendable () async throws -> KubeClient) {
        let path = "\(PodRouteTable.collection)?labelSelector=\(PodRouteTable.label)"
        published = Informer(path, fields: ["data": .all], client: client)
        nodes = Informer("/api/v1/nodes", fields: Self.nodeFields, client: client)
        self.pods = pods
    }

    /// Whether the server has said that there is no published table, or none that this machine may read.
    private var needsNodes: Bool {
        guard let last = published.last else { return isForbidden }
        return last.objects[PodRouteTable.marker] == nil || isForbidden && isLockedOut.withLock { $0 }
    }

    private var isForbidden: Bool { (published.failure as? KubeError)?.code == 403 }

    /// An API server that is starting forbids everything for a moment, and all machines would then list all Nodes.
    private func noticeLockout(on clock: any Clock<Duration>, changed: @Sendable () -> Void) async {
        var wasForbidden = false
        while (try? await clock.sleep(for: .seconds(60))) != nil {
            let lasts = wasForbidden && isForbidden
            isLockedOut.withLock { $0 = lasts }
            if lasts { changed() }
            wasForbidden = isForbidden
        }
    }

    /// The table as the server has it now; `nil` while that is not known.
    var table: PodRouteTable? {
        guard needsNodes else { return published.current.flatMap { PodRouteTable(published: $0.objects, in: pods) } }
        return nodes.current.map { PodRouteTable(nodes: $0.objects.values, in: pods) }
    }

    /// Why the table is not known.
    var failure: (any Error)? { needsNodes ? nodes.failure : published.failure }

    /// Watches until the task is cancelled, and calls `changed` when the table or the failure may have changed.
    func run(on clock: any Clock<Duration>, backoff: Backoff, changed: @escaping @Sendable () -> Void) async {
        let (changes, change) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        async let _ = published.run(on: clock, backoff: backoff) { change.yield() }
        async let _ = noticeLockout(on: clock) { change.yield() }
        var turns = changes.makeAsyncIterator()
        while await turns.next() != nil {
            changed()
            guard needsNodes else { continue }
            // Ends with this turn of the loop.
            async let _ = nodes.run(on: clock, backoff: backoff, changed: changed)
            while await turns.next() != nil, needsNodes {}
            changed()
        }
    }
}
