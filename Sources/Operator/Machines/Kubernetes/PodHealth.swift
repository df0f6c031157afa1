// SPDX-License-Identifier: Apache-2.0
package import ClusterState
package import Core

/// Checks the pods that a cluster requires.
package enum PodHealth {
    private static let criticalClasses = ["system-cluster-critical", "system-node-critical"]

    /// Whether a pod, or a template of pods, is required for its priority class.
    static func isCritical(_ pod: JSONValue) -> Bool {
        criticalClasses.contains(pod["spec"]?["priorityClassName"]?.string ?? "") && !isOptional(pod)
    }

    /// Whether a label says that the cluster works without it, whatever its namespace and its priority.
    private static func isOptional(_ pod: JSONValue) -> Bool {
        pod["metadata"]?["labels"]?["kopslite.io/optional"] == "true"
    }

    /// What is wrong with a pod; `nil` if it works or is not required.
    package static func problem(of pod: JSONValue) -> ValidationReport.Problem? {
        let namespace = pod["metadata"]?["namespace"]?.string ?? ""
        let name = pod["metadata"]?["name"]?.string ?? ""
        let priority = pod["spec"]?["priorityClassName"]?.string ?? ""
        let isCritical = Self.isCritical(pod)
        let phase = pod["status"]?["phase"]?.string ?? "Unknown"
        guard namespace == "kube-system" && !isOptional(pod) || isCritical, phase != "Succeeded", !isSuperseded(pod)
        else { return nil }
        guard let fault = fault(of: pod, phase: phase) else { return nil }
        return .init(
            kind: "Pod",
            name: "\(namespace)/\(name)",
            message: "\(isCritical ? priority : namespace) pod \"\(name)\" \(fault)" + (failedPull(of: pod) ?? "")
        )
    }

    /// Whether a pod is terminating or has ended, and its ReplicaSet no longer counts it, so that its successor is what matters.
    private static func isSuperseded(_ pod: JSONValue) -> Bool {
        let owners: [JSONValue] = pod["metadata"]?["ownerReferences"]?.array ?? []
        let deleted = pod["metadata"]?["deletionTimestamp"]?.string ?? ""
        // A pod that has been ended for a shutdown stays as failed until it is collected.
        let isEnded = ["Terminated", "NodeShutdown", "Shutdown"].contains(pod["status"]?["reason"]?.string ?? "")
        return (!deleted.isEmpty || isEnded) && owners.contains { $0["kind"]?.string == "ReplicaSet" }
    }

    /// The image that cannot be pulled, with the registry's answer and the remedy.
    private static func failedPull(of pod: JSONValue) -> String? {
        let statuses = ["initContainerStatuses", "containerStatuses"].flatMap { pod["status"]?[$0]?.array ?? [] }
        for status in statuses {
            let waiting = status["state"]?["waiting"]
            guard ["ErrImagePull", "ImagePullBackOff"].contains(waiting?["reason"]?.string ?? "") else { continue }
            let answer = waiting?["message"]?.string?.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            return ": cannot pull \(status["image"]?.string ?? "its image") (\(answer ?? "no reason is given")); name a"
                + " reachable registry in spec.containerd.registryMirrors, or add a login with"
                + " kopslite create secret dockerconfig --name NAME -f FILE"
        }
        return nil
    }

    private static func fault(of pod: JSONValue, phase: String) -> String? {
        let statuses = pod["status"]?["containerStatuses"]?.array ?? []
        let waiting = statuses.lazy.compactMap { $0["state"]?["waiting"]?["reason"]?.string }.first
        if phase == "Pending" { return "is pending" + (waiting.map { " (\($0))" } ?? "") }
        if phase == "Failed" || phase == "Unknown" { return "is \(phase.lowercased())" }
        let unready = statuses.filter { $0["ready"] != .bool(true) }.compactMap { $0["name"]?.string }
        guard !unready.isEmpty || statuses.isEmpty else { return nil }
        let names = unready.isEmpty ? "" : " (\(unready.joined(separator: ",")))"
        return "is not ready" + names + (waiting.map { ": \($0)" } ?? "")
    }
}
