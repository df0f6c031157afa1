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
    /// How a pod has been restarted that has not been seen ready since.
    let restarted = SharedValue<Trial>()

    enum Trial {
        /// Without a turn, as on an only control plane.
        case alone
        /// Without a turn, but while the other control planes wait for this one.
        case urgent
        case inTurn
        case inherited
    }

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
        let isTaken = try await turn.isTaken()
        // A successor starts with the declared manifests, and so goes on with the trial of the deleted machine.
        let isInherited = isTaken ? false : try await turn.isOrphaned(change)
        var trial = isTaken ? .inTurn : restarted.value
        if isInherited { trial = .inherited }
        for name in try await pods.dependents(.current) {
            do {
                try await check(name, of: change, generation: applied, trial: trial)
            } catch let failure as Failure { faults.append(failure) }
        }
        if let rollback = faults.first(where: { $0.code == AgentFailure.controlPlaneRollbackCode }) {
            // The rollback says more than a failure of this, which the next run repeats.
            try? await turn.block(change)
            throw rollback
        }
        if let fault = faults.first { throw fault }
        if trial != nil, let absent = try await pods.dependents(.absent).first { throw notReady(absent) }
        restarted.value = nil
        try await turn.giveBack(passing: change)
        if let applied { await runs(applied) }
    }

    /// Hands over the declared manifest in this machine's turn, which it keeps after a rollback.
    private func restart(_ name: String, for change: String) async throws {
        try await pods.requireSettledKubelet()
        let pod = try await handedPod(name)
        guard pod?.isReady == true else {
            let isInBackOff = pod?.isInBackOff == true
            let fault = try await recovery.mend(name, isDown: true, isInBackOff: isInBackOff, awaitsReadiness: false)
            guard try await pods.podState(of: name) == .current else { throw fault ?? notReady(name) }
            restarted.value = restarted.value ?? .alone
            return
        }
        if let rollback = try await recovery.rollback(of: name) { throw rollback }
        try await recovery.noteReady(name, generation: nil)
        try await requireUpgradedAPIServer()
        try await pods.requireFiles(of: name)
        let isUrgent = try await pods.isUrgent()
        try await turn.take(for: change, isUrgent: isUrgent)
        restarted.value = isUrgent ? .urgent : .alone
        try await pods.hand(name)
    }

    /// Controllers must not be of a later minor release than their API server.
    private func requireUpgradedAPIServer() async throws {
        guard let running = try await pods.handed(NodePaths.apiServerManifest)?.manifest.servedMinor,
            let declared = try await pods.declared(NodePaths.apiServerManifest)?.servedMinor, running < declared
        else { return }
        throw Failure(.waiting, code: "api-server-restarts", "the API server takes the new minor release first")
    }

    /// Judges a pod that runs as declared.
    private func check(_ name: String, of change: String, generation: Int?, trial: Trial?) async throws {
        guard let manifest = try await pods.declared(name) else { return }
        var mustLead = trial != nil && name == NodePaths.controllerManagerManifest
        // Several may have restarted at once, and none of them may depose the one that leads.
        if trial == .alone, try await turn.machines() > 1 { mustLead = false }
        if mustLead, trial != .inherited {
            let isKnown = try await pods.working.read(name)?.hasSettings(of: manifest) == true
            mustLead = isKnown ? false : try await !turn.hasPassed(change)
        }
        let handedOver = try await pods.handoverTime(of: name) ?? .distantPast
        let standing = mustLead ? try await leadership.standing(of: manifest, handedOver: handedOver) : .proven
        // kubelet starts a static pod only after its predecessor has ended, unless it has just started itself.
        if standing == .standby, try await recovery.hasStarted(name), try await pods.isKubeletSettled() {
            try await leadership.release(for: manifest, handedOver: handedOver)
        }
        let pod = try await handedPod(name)
        let fault = try await recovery.mend(
            name,
            isDown: pod?.isReady != true,
            isInBackOff: pod?.isInBackOff == true,
            exitLimit: standing == .leading ? 1 : 2,
            awaitsReadiness: false
        )
        guard pod?.isReady == true, try await pods.podState(of: name) == .current else {
            if let fault { throw fault }
            if trial != nil { throw notReady(name) }
            return
        }
        guard standing == .proven else {
            if standing == .standby, trial != .alone, try await !leadership.depose(for: manifest) {
                leadership.rounds.value = nil
                throw try await recovery.reject(name, after: "it has not led, although the leader has often made way")
            }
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

    /// The mirror of the pod that kubelet was last handed; `nil` if the API server does not have it yet.
    private func handedPod(_ name: String) async throws -> JSONValue? {
        guard let pod = try await api.systemPod(mirror(of: name)), try await pods.isHanded(pod, as: name) else {
            return nil
        }
        return pod
    }
}

extension JSONValue {
    fileprivate var isInBackOff: Bool {
        let status = self["status"]?["containerStatuses"]?.array?.first
        return status?.member(at: "state.waiting.reason")?.string == "CrashLoopBackOff"
    }
}
