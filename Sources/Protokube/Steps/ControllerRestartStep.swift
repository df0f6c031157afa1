// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI

/// Restarts the controller manager and the scheduler if their manifests have changed, on one machine after another.
struct ControllerRestartStep: Step {
    let api: any ControlPlaneAPI
    let pods: StaticPods
    let turn: RestartTurn
    /// Receives the generation that both run.
    let runs: @Sendable (Int) async -> Void
    /// Whether a pod has been restarted, and has not been seen ready since.
    let isRestarting = SharedValue<Bool>()

    let name = "controller-restart"
    let activity = "restarting the controller manager and the scheduler"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(5)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        // Read before the manifests, which may change in between.
        let applied = await pods.appliedGeneration()
        for name in try await pods.dependents(.outdated) {
            try await pods.requireSettledKubelet()
            // A pod that does not run has nothing to lose.
            if try await isReady(name) { try await turn.take() }
            isRestarting.value = true
            try await pods.hand(name)
        }
        // protokube may have restarted since it took the turn.
        if try await turn.isTaken() || isRestarting.value == true {
            for name in try await pods.dependents() where try await !isReady(name) {
                throw Failure(
                    .waiting,
                    code: "controller-restarts",
                    "pod \(mirror(of: name)) is not ready since its restart",
                    hint: "kubectl -n kube-system logs \(mirror(of: name))"
                )
            }
            isRestarting.value = false
            try await turn.giveBack()
        }
        if let applied { await runs(applied) }
    }

    /// The name under which the API server knows the pod of a manifest.
    private func mirror(of name: String) -> String { "\(name.dropLast(".json".count))-\(turn.identity)" }

    /// Whether the pod that kubelet was last handed is ready, according to its mirror in the API server.
    private func isReady(_ name: String) async throws -> Bool {
        guard let pod = try await api.systemPod(mirror(of: name)) else { return false }
        return try await pods.isHanded(pod, as: name) && pod.isReady
    }
}
