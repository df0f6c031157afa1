// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeBuilders
import NodeOS
import NodeTasks

/// The tasks that are not as declared just before a change, as a plan finds them without changing anything.
struct TaskLook {
    /// Their IDs; the change is not to blame if they fail.
    let unsettled: [String]
    /// Those that it may break nevertheless: it alters them, or they have yet to run in this boot.
    let doubtful: [String]

    init(at present: NodeInputs, before next: NodeInputs, stage: NodeStage, on node: any NodeWriter) async throws {
        let before = try await NodeRun.plan(present, ListRun.Request(), on: node).entries.filter { $0.action != .none }
        unsettled = before.map(\.id.name)
        guard stage == .serving, !before.isEmpty else {
            doubtful = unsettled
            return
        }
        let after = try await NodeRun.plan(next, ListRun.Request(), on: node).entries
        doubtful = before.filter { entry in
            !after.contains { $0.id == entry.id && $0.action == entry.action && $0.changes == entry.changes }
        }.map(\.id.name)
    }
}
