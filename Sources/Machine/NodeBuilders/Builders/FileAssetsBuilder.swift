// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks
import SystemPackage

/// The files that the cluster's spec declares for its machines.
struct FileAssetsBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] { context.config.fileTasks }
}

extension NodeConfig {
    var fileTasks: [any NodeTask] {
        (files ?? []).map { file in
            Declare.file(FilePath(file.path), json: Array(file.contents), mode: file.mode)
        }
    }
}
