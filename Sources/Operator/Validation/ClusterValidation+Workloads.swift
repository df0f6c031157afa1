// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Eviction
import KubeAPI
import Machines

extension ClusterValidation {
    /// Workloads and static pods that should exist but do not, and what keeps the cluster's DNS from being dependable.
    func workloadProblems() -> [ValidationReport.Problem] {
        guard let workloads = observation.workloads else { return [] }
        let rows = nodes.map(\.row)
        let ready = rows.filter(\.isReady).map(\.name)
        let controlPlanes = rows.filter { $0.role == "control-plane" }.map(\.name)
        var problems = workloads.absences(on: ready.filter { !cluster.isLaunchedByKops($0) })
        problems += workloads.missingStaticPods(
            on: controlPlanes.filter { ready.contains($0) },
            of: controlPlanes.count
        )
        // A backup also brings back the pods of machines that no longer exist.
        let unready = observation.nodes == nil ? [] : Set(workloads.pods.compactMap(\.podNode)).subtracting(ready)
        if let outage = workloads.dnsOutage(despite: unready) {
            problems.append(outage)
        } else if let stray = strayReplica, !stray.isGivenUp {
            let fault = "waits for protokube to move \(stray.text) to another node, once all its pods are ready"
            problems.append(SystemWorkloads.problem(workloads.dns, fault))
        }
        return problems
    }

    /// A DNS replica that the scheduler keeps putting back.
    func workloadWarnings() -> [ValidationReport.Problem] {
        guard let workloads = observation.workloads, let stray = strayReplica, stray.isGivenUp else { return [] }
        let fault =
            "keeps \(stray.text), because the scheduler takes no other node, so names may not resolve while that"
            + " machine is down; make room on another node, and delete the pod"
        return [SystemWorkloads.problem(workloads.dns, fault)]
    }

    /// The DNS replica that has to move next; `nil` too if the cluster's protokube is of a release that moves none.
    private var strayReplica: (text: String, isGivenUp: Bool)? {
        guard let workloads = observation.workloads, let deployment = workloads.objects[workloads.dns],
            let nodes = observation.nodes
        else { return nil }
        // The protokube of 0.5.0 keeps no replica on a control plane that runs pods, and its Deployment lacks this.
        let attraction = deployment.member(at: "spec.template.spec.affinity.podAffinity")
        guard attraction != nil || !cluster.cluster.spec.schedulesOnControlPlanes else { return nil }
        let placement = DNSPlacement(deployment: deployment, pods: workloads.pods, nodes: nodes)
        guard placement.record != nil, let pod = placement.misplaced else { return nil }
        return ("pod \"\(pod.objectName)\" on \(pod.podNode ?? "")", placement.isGivenUp)
    }
}
