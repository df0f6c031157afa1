// SPDX-License-Identifier: Apache-2.0
package import Core

/// The types of a Node's conditions that count besides `Ready`.
package enum NodeConditionType {
    /// nodeup has found a fault on the machine.
    package static let unhealthy = "MachineUnhealthy"
    /// An update waits for a reboot, or the machine has not been seen to work since it was told to reboot.
    package static let rebootRequired = "RebootRequired"
    /// A published change waits for a rolling update.
    package static let drainPending = "DrainPending"
    package static let nodeupFailed = "NodeupFailed"
    /// kubelet rejects new pods.
    package static let pressures = ["DiskPressure", "PIDPressure"]
}

extension JSONValue {
    /// Whether a Node or a Pod is ready.
    package var isReady: Bool { readyCondition?["status"]?.string == "True" }

    /// Whether a Node is ready, and its nodeup has found no fault on the machine.
    package var isWorking: Bool { isReady && trueCondition(NodeConditionType.unhealthy) == nil }

    /// The ID of the boot that a Node's kubelet has last reported.
    package var bootID: String? { self["status"]?["nodeInfo"]?["bootID"]?.string }

    package var needsReboot: Bool { trueCondition(NodeConditionType.rebootRequired) != nil }

    package var isControlPlane: Bool {
        ["control-plane", "master"].contains { self["metadata"]?["labels"]?["node-role.kubernetes.io/\($0)"] != nil }
    }

    package var isCordoned: Bool { self["spec"]?["unschedulable"] == .bool(true) }

    package func annotation(_ name: String) -> String? { self["metadata"]?["annotations"]?[name]?.string }

    /// A condition of a Node or a Pod; `nil` unless it is true.
    package func trueCondition(_ type: String) -> [String: JSONValue]? {
        self["status"]?["conditions"]?.array?.first { $0["type"]?.string == type && $0["status"] == "True" }?.object
    }

    /// The condition `Ready` of a Node or a Pod; `nil` if it has not reported one.
    package var readyCondition: JSONValue? {
        self["status"]?["conditions"]?.array?.first { $0["type"]?.string == "Ready" }
    }
}
