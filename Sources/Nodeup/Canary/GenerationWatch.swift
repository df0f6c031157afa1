// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import NodeBuilders
import StateStore
import Synchronization

/// Looks for a newer generation during a run, while `nodeup follow` cannot, so that a mend waits for no trial or download.
final class GenerationWatch: Sendable {
    private static let interval = Duration.seconds(10)

    private let isFound = Mutex(false)

    var hasNewer: Bool { isFound.withLock { $0 } }

    /// Runs until it has found a generation after that of some inputs, or is cancelled.
    func run(after inputs: NodeInputs, in store: any StateStore) async {
        let trust = HeadTrust(inputs.boot.trust(after: inputs.followed.trust))
        let layout = ClusterLayout(clusterName: inputs.boot.clusterName)
        let reader = GenerationReader(store: store, layout: layout, trust: trust)
        while !hasNewer, (try? await Task.sleep(for: Self.interval)) != nil {
            // The next run reports a store that cannot be read.
            guard let head = try? await reader.head()?.head else { continue }
            isFound.withLock { $0 = head.generation > inputs.followed.number }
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
