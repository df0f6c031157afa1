// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeBuilders
import NodeOS
import NodeTasks
import Synchronization
import SystemPackage

/// A download of a first boot as one of its tasks, so that one file is unpacked while the next arrives.
///
/// It owns its file in the cache, so whatever uses that waits for its digest. A machine that is a node already downloads
/// before any task, so that a missing file leaves it as it was.
final class DownloadTask: NodeTask {
    struct Step: PlannedStep {
        var change: Change { Change("asset", to: .text("downloaded")) }
    }

    /// How many run at a time.
    static let width = 2
    /// What precedes the asset's name in the task's ID.
    static let prefix = "download:"

    let id: TaskID
    let lane: String?
    let after: [TaskID] = []
    let claims: Claims
    private let fetch: @Sendable () async throws -> Void
    private let isDone = Mutex(false)

    private init(_ name: String, to path: FilePath, lane: Int, fetch: @escaping @Sendable () async throws -> Void) {
        id = TaskID(Self.prefix + name)
        claims = Claims(owns: [.path(path)])
        self.lane = "downloads \(lane)"
        self.fetch = fetch
    }

    /// One task for each file, in the order in which other tasks use them; `fetch` gets the assets that share the file.
    static func all(
        of assets: [String: Asset],
        usedBy tasks: [any NodeTask],
        fetch: @escaping @Sendable ([String: Asset]) async throws -> Void
    ) -> [any NodeTask] {
        let uses = tasks.flatMap(\.claims.uses)
        func urgency(_ asset: Asset) -> Int { uses.firstIndex(of: .path(Downloads.path(of: asset))) ?? uses.count }
        var digests: Set<String> = []
        let files = assets.sorted { (urgency($0.value), $0.key) < (urgency($1.value), $1.key) }
            .filter { digests.insert($0.value.sha256).inserted }
        return files.enumerated().map { place, file in
            DownloadTask(file.key, to: Downloads.path(of: file.value), lane: place % width) {
                try await fetch(assets.filter { $0.value.sha256 == file.value.sha256 })
            }
        }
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
