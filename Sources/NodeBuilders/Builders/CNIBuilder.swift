// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import NodeTasks

/// The CNI plugins; their configuration comes from the pod network.
struct CNIBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        [
            Declare.directory(NodePaths.cniConfiguration, mode: 0o755),
            Declare.archive(try context.asset("cni-plugins"), into: NodePaths.cniBinaries, stripComponents: 0),
        ]
    }
}
