// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import KubeAPI

/// A pod that should run, but does not serve.
package struct WaitingPod: Sendable {
    /// With its namespace, as in `shop/database-0`.
    package let name: String
    /// What the scheduler or kubelet says.
    package let reason: String
    /// Whether something has failed, so that it does not just take its time.
    let isStuck: Bool
    /// The command that shows its events.
    let inspection: String

    /// Returns `nil` if the pod is ready, has ended or has been told to.
    init?(_ pod: JSONValue) {
        guard pod.isLivePod, !pod.isReady else { return nil }
        let statuses = ["initContainerStatuses", "containerStatuses"].flatMap { pod["status"]?[$0]?.array ?? [] }
        let refusal = pod["status"]?["conditions"]?.array?.first {
            $0["type"] == "PodScheduled" && $0["status"] == "False"
        }
        let waits = statuses.compactMap { $0["state"]?["waiting"]?["reason"]?.string }
        let failure = waits.first { !["ContainerCreating", "PodInitializing"].contains($0) }
        // The scheduler goes on to say why it has not preempted other pods.
        let words: String? = refusal.map { $0["message"]?.string ?? "it has no node" }
        let cause = words?.replacing(/\. preemption:.*/, with: "") ?? failure
        let namespace = pod["metadata"]?["namespace"]?.string ?? ""
        name = "\(namespace)/\(pod.objectName)"
        reason = (cause ?? waits.first ?? (pod["status"]?["phase"] == "Pending" ? "pending" : "not ready")).onOneLine
        isStuck = cause != nil
        inspection = "kubectl describe pod \(pod.objectName) --namespace \(namespace)"
    }
}
