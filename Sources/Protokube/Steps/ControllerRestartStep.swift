// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import NodeBuilders

/// Restarts the controller manager and the scheduler if their manifests have changed, on one machine after another.
struct ControllerRestartStep: Step {
    let api: any ControlPlaneAPI
    let pods: StaticPods
    let turn: RestartTurn
    let recovery: PodRecovery
    let leadership: LeadershipTrial
    /// Receives the generation that both run.
    let runs: @Sendable (Int) async -> Void
    /// Whether a pod has been restarted, and has not been seen ready since.
    let isRestarting = SharedValue<Bool>()

    let name = "controller-restart"
    let activity = "restarting the controller manager and the scheduler"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(5)
    let isEssential = false

    func poll(after failure: Failure) -> Duration? { failure.code == "controller-on-trial" ? .seconds(1) : nil }

    func converge(_ observer: any StepObserver) async throws {
        // Read before the manifests, which may change in between.
        let applied = await pods.appliedGeneration()
        let names = try await pods.dependents()
        let change = try await recovery.change(of: names)
        var faults: [Failure] = []
        for name in try await pods.dependents(.outdated) {
            do { try await restart(name, for: change) } catch let failure as Failure { faults.append(failure) }
        }
        // protokube may have restarted since it took the turn.
        let isOnTrial = try await turn.isTaken() || isRestarting.value == true
        for name in try await pods.dependents(.current) {
            do {
                try await check(name, of: change, generation: applied, isOnTrial: isOnTrial)
            } catch let failure as Failure { faults.append(failure) }
        }
        if let rollback = faults.first(where: { $0.code == AgentFailure.controlPlaneRollbackCode }) {
            // The rollback says more than a failure of this, which the next run repeats.
            try? await turn.block(change)
            throw rollback
        }
        if let fault = faults.first { throw fault }
        if isOnTrial, let absent = try await pods.dependents(.absent).first { throw notReady(absent) }
        isRestarting.value = false
        try await turn.giveBack(passing: change)
        if let applied { await runs(applied) }
    }

    /// Hands over the declared manifest in this machine's turn, which it keeps after a rollback.
    private func restart(_ name: String, for change: String) async throws {
        try await pods.requireSettledKubelet()
        guard try await isReady(name) else {
            let fault = try await recovery.mend(name, isDown: true, awaitsReadiness: false)
            guard try await pods.podState(of: name) == .current else { throw fault ?? notReady(name) }
            isRestarting.value = true
            return
        }
        if let rollback = try await recovery.rollback(of: name) { throw rollback }
        try await recovery.noteReady(name, generation: nil, isProven: true)
        try await turn.take(for: change)
        isRestarting.value = true
        try await pods.hand(name)
    }

    /// Judges a pod that runs as declared.
    private func check(_ name: String, of change: String, generation: Int?, isOnTrial: Bool) async throws {
        guard let manifest = try await pods.declared(name) else { return }
        let working = try await pods.working.read(name)
        let mustLead =
            if isOnTrial, name == NodePaths.controllerManagerManifest, working?.hasSettings(of: manifest) != true {
                try await !turn.hasPassed(change)
            } else { false }
        let handedOver = try await pods.handoverTime(of: name) ?? .distantPast
        let standing = mustLead ? try await leadership.standing(of: manifest, handedOver: handedOver) : .proven
        let isReady = try await isReady(name)
        let fault = try await recovery.mend(
            name,
            isDown: !isReady,
            exitLimit: standing == .leading ? 1 : 2,
            awaitsReadiness: false
        )
        guard isReady, try await pods.podState(of: name) == .current else {
            if let fault { throw fault }
            if isOnTrial { throw notReady(name) }
            return
        }
        guard standing == .proven else {
            if standing == .standby, try await turn.isTaken() { try await leadership.depose(for: manifest) }
            throw Failure(
                .waiting,
                code: "controller-on-trial",
                "\(mirror(of: name)) has yet to lead with its new settings, before other machines get them",
                hint: "kubectl -n kube-system get lease kube-controller-manager"
            )
        }
        try await recovery.noteReady(name, generation: generation, isProven: mustLead)
    }

    private func notReady(_ name: String) -> Failure {
        Failure(
            .waiting,
            code: "controller-restarts",
            "pod \(mirror(of: name)) is not ready since its restart",
            hint: "kubectl -n kube-system logs \(mirror(of: name))"
        )
    }

    /// The name under which the API server knows the pod of a manifest.
    private func mirror(of name: String) -> String { "\(PodRecovery.component(name))-\(turn.identity)" }

    /// Whether the pod that kubelet was last handed is ready, according to its mirror in the API server.
    private func isReady(_ name: String) async throws -> Bool {
        guard let pod = try await api.systemPod(mirror(of: name)) else { return false }
        return try await pods.isHanded(pod, as: name) && pod.isReady
    }
}
