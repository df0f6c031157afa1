// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeBuilders
import StateStore
import Synchronization

/// Looks for a newer generation during a run, while `nodeup follow` cannot, so that a mend waits for no trial or download.
final class GenerationWatch: Sendable {
    private static let interval = Duration.seconds(10)

    private let found = Mutex<Int?>(nil)

    /// The number of the newer generation.
    var successor: Int? { found.withLock { $0 } }
    var hasNewer: Bool { successor != nil }

    /// Runs until it has found a generation after that of some inputs, or is cancelled.
    ///
    /// `tried` is one that has ended an earlier trial, and must not do so again if it cannot be loaded.
    func run(after inputs: NodeInputs, and tried: Int, in store: any StateStore) async {
        let trust = HeadTrust(inputs.boot.trust(after: inputs.followed.trust))
        let layout = ClusterLayout(clusterName: inputs.boot.clusterName)
        let reader = GenerationReader(store: store, layout: layout, trust: trust)
        while !hasNewer, (try? await Task.sleep(for: Self.interval)) != nil {
            do {
                guard let head = try await reader.head()?.head else { continue }
                if head.generation > max(inputs.followed.number, tried) { found.withLock { $0 = head.generation } }
            } catch {
                // The trial goes on, and the next run reports a store that cannot be read.
            }
        }
    }

    /// Does some work, but cancels it for a newer generation.
    func racing(_ work: @escaping @Sendable () async throws -> Void) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await work() }
            group.addTask { while !self.hasNewer { try await Task.sleep(for: .seconds(1)) } }
            defer { group.cancelAll() }
            try await group.next()
        }
    }
}
