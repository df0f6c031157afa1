// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeBuilders
import NodeOS
import NodeTasks
import Synchronization
import SystemPackage

/// The downloads of a first boot as one of its tasks, so that packages are installed in the meantime.
///
/// It owns the files in the cache, so whatever uses one of them waits for it. A machine that is a node already downloads
/// before any task, so that a missing file leaves it as it was.
final class DownloadTask: NodeTask {
    struct Step: PlannedStep {
        var change: Change { Change("assets", to: .text("downloaded")) }
    }

    let id = TaskID("download:assets")
    let after: [TaskID] = []
    let claims: Claims
    private let fetch: @Sendable () async throws -> Void
    private let isDone = Mutex(false)

    init(of assets: [String: Asset], fetch: @escaping @Sendable () async throws -> Void) {
        let digests = Set(assets.values.map(\.sha256)).sorted()
        claims = Claims(owns: digests.map { .path(NodeInputs.cache.appending($0)) })
        self.fetch = fetch
    }

    func find(on node: any NodeReader) -> Bool? { isDone.withLock { $0 } }

    func plan(from found: Bool?) -> [Step] { found == true ? [] : [Step()] }

    func apply(_ step: Step, on node: any NodeWriter) async throws {
        do {
            try await fetch()
        } catch var failure as Failure {
            // Each source has been retried already, and the remedy may be a generation that only the next run reads.
            failure.kind = .permanent
            throw failure
        }
        isDone.withLock { $0 = true }
    }
}
