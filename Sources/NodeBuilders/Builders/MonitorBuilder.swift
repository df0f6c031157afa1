// SPDX-License-Identifier: Apache-2.0
import NodeTasks

/// The service that keeps the machine's metrics and its Node's conditions.
struct MonitorBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let unit = String(decoding: PackageResources.nodeup_monitor_service, as: UTF8.self)
        // It waits for nothing, since it has to report the failure of any other task.
        return [Declare.service("nodeup-monitor.service", definition: unit, after: [], restartOn: [])]
    }
}
