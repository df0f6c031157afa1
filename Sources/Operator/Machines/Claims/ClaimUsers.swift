// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import KubeAPI
import NodeAPI

/// The pods that use a claim, and the ways to stop them.
struct ClaimUsers {
    /// Twice a pod's usual period of grace.
    private static let patience = Duration.seconds(60)

    let claim: ClaimName
    let api: any KubernetesAPI
    let clock: any Clock<Duration>

    private var option: String { "--namespace \(claim.namespace)" }

    /// As for Kubernetes' protection of claims, a pod counts once it has a node, since no kubelet knows it before.
    func all() async throws -> [JSONValue] {
        let fields: FieldMask = [
            "metadata": .all, "spec": ["nodeName": .all, "volumes": .all], "status": ["phase": .all],
        ]
        return try await api.items(at: "/api/v1/namespaces/\(claim.namespace)/pods", keeping: fields).filter { pod in
            let names = (pod["spec"]?["volumes"]?.array ?? []).map { $0["persistentVolumeClaim"]?["claimName"]?.string }
            return names.contains(claim.name) && !(pod.podNode ?? "").isEmpty
                && !["Succeeded", "Failed"].contains(pod.member(at: "status.phase")?.string ?? "")
        }
    }

    /// Waits for pods that are stopping, and refuses if any other uses the claim.
    func requireNone() async throws {
        let wait = Wait(on: clock)
        var pods = try await all()
        while let first = pods.first, !pods.contains(where: \.isLivePod), wait.elapsed() < Self.patience {
            try await wait.pause(for: .seconds(1), because: "for the pod \(first.objectName) to stop")
            pods = try await all()
        }
        guard !pods.isEmpty else { return }
        var remedies: [String] = []
        for pod in pods {
            for line in try await ways(toStop: pod) where !remedies.contains(line) { remedies.append(line) }
        }
        throw CommandFailure(
            reasons: pods.map { "the pod \($0.objectName) on \($0.podNode ?? "") uses \(claim)" },
            details: remedies
        )
    }

    private func ways(toStop pod: JSONValue) async throws -> [String] {
        guard pod.isLivePod else {
            return ["it is stopping; if it does not end, see kubectl describe pod \(pod.objectName) \(option)"]
        }
        var (kind, name, object) = ("Pod", pod.objectName, pod)
        var job: String?
        for _ in 1...4 {
            let owners = object.member(at: "metadata.ownerReferences")?.array ?? []
            guard let owner = owners.first(where: { $0["controller"] == .bool(true) }) else { break }
            (kind, name) = (owner["kind"]?.string ?? "", owner["name"]?.string ?? "")
            let version = owner["apiVersion"]?.string ?? ""
            guard let root = ["v1": "/api", "apps/v1": "/apis", "batch/v1": "/apis", "batch/v1beta1": "/apis"][version]
            else { return ["stop it through the \(kind) \(name) of \(version), which would start it again"] }
            if kind == "Job" { job = name }
            object = try await api.get("\(root)/\(version)/namespaces/\(claim.namespace)/\(kind.lowercased())s/\(name)")
        }
        let target = "\(kind.lowercased())/\(name) \(option)"
        func patch(_ spec: String) -> String { "kubectl patch \(target) --patch '{\"spec\":\(spec)}'" }
        let endJob = job.map { ["wait for its job to end, or end it: kubectl delete job/\($0) \(option)"] } ?? []
        switch kind {
        case "Deployment", "StatefulSet", "ReplicaSet", "ReplicationController":
            let replicas = object.member(at: "spec.replicas")?.wholeNumber ?? 1
            let deletes = object.member(at: "spec.persistentVolumeClaimRetentionPolicy.whenScaled")?.string == "Delete"
            let keep = patch(#"{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}"#)
            return (deletes ? ["first keep scaling from deleting the claim: \(keep)"] : []) + [
                "stop it: kubectl scale \(target) --replicas 0",
                "after the move: kubectl scale \(target) --replicas \(max(replicas, 1))",
            ]
        case "DaemonSet":
            func selecting(_ value: String) -> String {
                patch(#"{"template":{"spec":{"nodeSelector":{"kopslite.io/stopped":\#(value)}}}}"#)
            }
            return ["stop it: \(selecting(#""true""#))", "after the move: \(selecting("null"))"]
        case "CronJob":
            return ["start no further job: \(patch(#"{"suspend":true}"#))"] + endJob
                + ["after the move: \(patch(#"{"suspend":false}"#))"]
        case "Job": return endJob
        default: return ["nothing makes it again, so keep its manifest, and stop it: kubectl delete \(target)"]
        }
    }
}
