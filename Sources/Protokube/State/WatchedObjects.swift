// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI

/// A collection that steps read again and again, and that is watched from the first time that one does.
///
/// Until then the API server may not run yet, or another machine may be the one that decides.
struct WatchedObjects: Sendable {
    let informer: Informer
    private let demand = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

    /// Short, since a cluster has few control planes and each watches its own API server.
    static let backoff = Backoff(first: .milliseconds(250), longest: .seconds(2))

    init(_ informer: Informer) { self.informer = informer }

    /// The objects, in no order; while the watch does not work, the server is asked for them.
    func all() async throws -> [JSONValue] {
        if let current = informer.current { return Array(current.objects.values) }
        let listed = try await informer.list()
        begin()
        return Array(listed.objects.values)
    }

    /// Starts the watch, unless it has started.
    func begin() { demand.continuation.yield() }

    /// Runs until the task is cancelled.
    func run(on clock: any Clock<Duration>, changed: @escaping @Sendable () -> Void = {}) async {
        for await _ in demand.stream { await informer.run(on: clock, backoff: Self.backoff, changed: changed) }
    }
}
