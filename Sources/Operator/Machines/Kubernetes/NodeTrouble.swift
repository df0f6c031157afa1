// SPDX-License-Identifier: Apache-2.0
import ClusterState
package import Core
import KubeAPI

/// What a Node says against a machine that the cloud calls running, and whose last report may be from before.
package struct NodeTrouble: Equatable {
    /// One word for a table: `unreachable`, `not-ready` or `unhealthy`.
    package let state: String
    package let reason: String

    /// Returns `nil` if the Node works, or has yet to report.
    package init?(of node: JSONValue) {
        guard let ready = node.readyCondition, !node.isWorking else { return nil }
        if ready["status"] == "Unknown" {
            state = "unreachable"
            reason = "its kubelet has stopped reporting; check the machine's power and network"
        } else if let fault = node.trueCondition(NodeConditionType.unhealthy) {
            state = "unhealthy"
            reason = (fault["message"]?.string ?? "nodeup has found a fault").onOneLine
        } else {
            state = "not-ready"
            reason = "its Node is not ready: \(ready["message"]?.string ?? "no reason is given")".onOneLine
        }
    }
}
