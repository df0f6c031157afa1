// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeAPI
import NodeProtocols
import NodeTasks
import SystemPackage

/// Closes the directories in which add-ons keep data.
struct PrivateDirectoriesBuilder: NodeBuilder {
    func tasks(for context: NodeContext) -> [any NodeTask] {
        // The operator may mount a disk there, whose own root then counts.
        let earlier = context.config.tasks(.beforeRuntime) + context.config.tasks(.beforeKubelet)
        return (context.config.privateDirectories ?? []).map { PrivateDirectoryTask(FilePath($0), after: earlier) }
    }
}

/// A directory that only root can enter.
///
/// Unlike a `DirectoryTask` it claims nothing, so neither `--prune` nor a reset removes it or opens it again.
struct PrivateDirectoryTask: NodeTask {
    private let directory: DirectoryTask
    let id: TaskID
    let after: [TaskID]

    init(_ path: FilePath, after: [TaskID]) {
        directory = DirectoryTask(path, mode: 0o700, owner: "root")
        id = TaskID("privateDirectory:\(path)")
        self.after = after
    }

    func find(on node: any NodeReader) async throws -> DirectoryTask.Found? { try await directory.find(on: node) }
    func plan(from found: DirectoryTask.Found?) throws -> [DirectoryTask.Step] { try directory.plan(from: found) }
    func apply(_ step: DirectoryTask.Step, on node: any NodeWriter) async throws {
        try await directory.apply(step, on: node)
    }
}
