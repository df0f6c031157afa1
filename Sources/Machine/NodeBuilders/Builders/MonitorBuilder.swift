// SPDX-License-Identifier: Apache-2.0
import NodeTasks

/// The service that keeps the machine's metrics and its Node's conditions.
struct MonitorBuilder: NodeBuilder {
    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let unit = String(decoding: PackageResources.nodeup_monitor_service, as: UTF8.self)
        // It waits for nothing, since it has to report the failure of any other task.
        return [
            Declare.service(NodeupService.monitor, definition: unit, after: [], restartOn: []),
            Declare.triggeredService(NodeupService.repair, definition: Self.repair, after: []),
        ] + ServedLog.allCases.map { Declare.service($0.unit, definition: $0.definition, after: [], restartOn: []) }
    }

    /// The monitor starts it, since it can neither change the machine nor write to the store.
    private static let repair = UnitText.render([
        ("Unit", ["Description=Restore what this machine has lost, and report whether it works"]),
        ("Service", ["Type=oneshot", "LimitCORE=0", "ExecStart=nodeup repair", "TimeoutStartSec=3min"]),
    ])
}
