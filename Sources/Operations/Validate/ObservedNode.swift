// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import KubeAPI

/// A node as `validate` sees it.
struct ObservedNode {
    let row: ValidationReport.NodeRow
    /// Why the node is not ready.
    let reason: String?

    /// How long a kubelet may be silent, in seconds; Kubernetes allows 40.
    private static let patience = 25.0

    init(_ node: JSONValue, in observation: ClusterObservation) {
        let name = node["metadata"]?["name"]?.string ?? ""
        let labels = node["metadata"]?["labels"] ?? [:]
        let machine = observation.machinesByName[name]
        let silence = observation.silence(of: name).flatMap { $0 > Self.patience ? $0 : nil }
        let isStopped = machine.map { $0.state != "running" } ?? false
        let isUnheard = observation.hasStarted(name, since: observation.renewals[name])
        let ready = node.readyCondition
        let isControlPlane =
            machine?.role == .controlPlane
            || ["control-plane", "master"].contains { labels["node-role.kubernetes.io/\($0)"] != nil }
        row = ValidationReport.NodeRow(
            name: name,
            zone: labels["topology.kubernetes.io/zone"]?.string ?? machine?.zone ?? "",
            role: isControlPlane ? "control-plane" : "node",
            hostname: labels["kubernetes.io/hostname"]?.string ?? name,
            isReady: ready?["status"]?.string == "True" && silence == nil && !isStopped && !isUnheard
        )
        // A silent kubelet's last message may say that all is well.
        reason =
            silence.map { "its kubelet has not reported for \(Age.text($0))" }
            ?? (isUnheard ? "its kubelet has not reported since the machine started" : nil)
            ?? ready?["message"]?.string
            ?? (ready == nil ? "it has not reported any condition" : nil)
    }
}
