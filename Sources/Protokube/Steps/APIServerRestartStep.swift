// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeBuilders
import Turns

/// Restarts a running API server whose manifest has changed, in its turn and after another machine has taken over the
/// address.
struct APIServerRestartStep: Step {
    let api: any ControlPlaneAPI
    let pods: StaticPods
    let restart: APIServerRestart
    let turn: RestartTurn
    let recess: AddressSuspension
    let recovery: PodRecovery
    /// Receives the generation of the running API server.
    let runs: @Sendable (Int) async -> Void
    let holder = AddressSuspension.Holder()
    /// Since when each request for the turn has failed.
    let unansweredSince = SharedValue<Duration>()

    let name = "api-server-restart"
    let activity = "restarting the API server"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(5)
    let isEssential = false

    private static let manifest = NodePaths.apiServerManifest

    func converge(_ observer: any StepObserver) async throws {
        // Read before the manifests, which may change in between.
        let applied = await pods.appliedGeneration()
        let change = try await recovery.change(of: [Self.manifest])
        if try await recovery.rollback(of: Self.manifest) != nil, (try? await api.ready()) != nil {
            try await recovery.reconsiderWrites()
        }
        if let rollback = try await recovery.rollback(of: Self.manifest) {
            restart.end()
            recess.end(for: holder)
            // The rollback says more than a failure of this, which the next run repeats.
            try? await turn.block(change)
            throw rollback
        }
        // A newer generation takes the place of a restart that has not ended.
        if restart.isUnderWay, try await pods.podState(of: Self.manifest) == .outdated {
            restart.end()
            recess.end(for: holder)
        }
        if !restart.isUnderWay {
            guard case .outdated = try await pods.podState(of: Self.manifest) else {
                // protokube may have restarted since it took the turn.
                let isTaken = try await turn.isTaken()
                if isTaken { try await requireNewServer(hasStopped: true) }
                try await api.ready()
                let isOver = try await recovery.noteReady(Self.manifest, generation: applied)
                guard isOver || !isTaken else { throw onTrial }
                if let applied { await runs(applied) }
                restart.end()
                return try await turn.giveBack(passing: change)
            }
            try await api.ready()
            try await recovery.noteReady(Self.manifest, generation: nil)
            try await pods.requireSettledKubelet()
            try await pods.requireFiles(of: Self.manifest)
            try await takeTurn(for: change)
            try await recovery.noteWrites(work: recovery.writes() == .work)
            await recess.begin(for: holder)
            restart.begin()
            try await pods.hand(Self.manifest)
        }
        do {
            try await api.ready()
            if restart.wasSilent { recess.end(for: holder) }
            try await requireNewServer(hasStopped: restart.wasSilent)
        } catch let failure as Failure {
            if APIServerStep.isDown(failure) { restart.noteSilence() }
            // Exits are judged by the step that knows whether etcd serves; this is for a kubelet that does nothing.
            throw try await recovery.mend(Self.manifest, isDown: false, exitLimit: .max, awaitsReadiness: false)
                ?? failure
        }
        restart.end()
        recess.end(for: holder)
        let isStable = try await recovery.noteReady(Self.manifest, generation: nil)
        if !isStable, try await turn.machines() > 1 { throw onTrial }
    }

    private func takeTurn(for change: String) async throws {
        do {
            try await turn.take(for: change, isPatient: restart.isPatient(), isUrgent: pods.isUrgent())
        } catch {
            let takesWrites = await recovery.writes() == .work
            // A server that takes no writes is out already, and may be what the others wait for.
            if error is Failure, takesWrites {
                unansweredSince.value = nil
                try await recovery.noteQueued(Self.manifest)
                throw error
            }
            let since = unansweredSince.value ?? recovery.now()
            unansweredSince.value = since
            var alone = TurnlessRestart(unansweredFor: recovery.now() - since)
            alone.takesWrites = takesWrites
            alone.wasWaiting = try await recovery.wasQueued(Self.manifest)
            guard try await alone.isDue(at: turn.address, in: turn.turn.survey()) else { throw error }
            pods.log("restarting the API server without its turn, since no server takes writes: \(error)")
        }
        unansweredSince.value = nil
    }

    private var onTrial: Failure {
        Failure(.waiting, code: "api-server-on-trial", "the new API server has to stay up before the next one restarts")
    }

    func poll(after failure: Failure) -> Duration? { failure.code == onTrial.code ? .seconds(2) : nil }

    /// kubelet replaces the mirror pod when it takes a manifest; a stop alone proves nothing, since it may find an older copy.
    private func requireNewServer(hasStopped: Bool) async throws {
        // It cannot do that through a server that takes no writes.
        if hasStopped, try await recovery.hasStarted(Self.manifest) { return }
        if let mirror = try await api.systemPod("kube-apiserver-\(turn.identity)") {
            if try await pods.isHanded(mirror, as: NodePaths.apiServerManifest), hasStopped || mirror.isReady { return }
        } else if hasStopped {
            return
        }
        throw Failure(.waiting, code: "api-server-restarts", "kubelet is about to restart the API server")
    }
}
