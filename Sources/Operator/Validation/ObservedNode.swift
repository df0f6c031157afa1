// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterState
import Core
import Foundation
import KubeAPI
import NodeAPI

/// A node as `validate` sees it.
struct ObservedNode {
    let row: ValidationReport.NodeRow
    /// Whether its kubelet reports that it is ready, whatever nodeup has found.
    let isAlive: Bool
    /// Why the node is not ready.
    let reason: String?

    /// How long a kubelet may be silent, as a share of its Lease; it renews that after each quarter.
    private static let patience = 0.625

    init(_ node: JSONValue, in observation: ClusterObservation) {
        let name = node["metadata"]?["name"]?.string ?? ""
        let labels = node["metadata"]?["labels"] ?? [:]
        let machine = observation.machinesByName[name]
        let limit = Self.patience * Double(max(40, observation.leaseDurations[name] ?? 0))
        let silence = observation.silence(of: name).flatMap { $0 > limit ? $0 : nil }
        let isStopped = machine.map { $0.state != "running" } ?? false
        let isUnheard = observation.hasStarted(name, since: observation.renewals[name])
        let ready = node.readyCondition
        let fault = observation.board.report(of: "nodeup", on: name)?.faults.first
        let isControlPlane =
            machine?.role == .controlPlane
            || ["control-plane", "master"].contains { labels["node-role.kubernetes.io/\($0)"] != nil }
        isAlive = node.isReady && silence == nil && !isStopped && !isUnheard
        row = ValidationReport.NodeRow(
            name: name,
            zone: labels["topology.kubernetes.io/zone"]?.string ?? machine?.zone ?? "",
            role: isControlPlane ? "control-plane" : "node",
            hostname: labels["kubernetes.io/hostname"]?.string ?? name,
            isReady: isAlive && fault == nil
        )
        // A silent kubelet's last message may say that all is well.
        reason =
            silence.map { "its kubelet has not reported for \(Age.text($0))" }
            ?? (isUnheard ? "its kubelet has not reported since the machine started" : nil)
            ?? ready?["message"]?.string
            ?? (ready == nil ? "it has not reported any condition" : nil)
    }
}

extension JSONValue {
    /// Whether a Node is cordoned for a rolling update or an unattended reboot.
    var isCordonedByUs: Bool {
        isCordoned && (annotation(NodeAnnotation.updateCordon) != nil || RebootCordon(of: self) != nil)
    }

    /// When a Node has last become ready, or ceased to be.
    var readinessChanged: Date? {
        readyCondition?["lastTransitionTime"]?.string.flatMap { try? Date($0, strategy: .iso8601) }
    }
}
