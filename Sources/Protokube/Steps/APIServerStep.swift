// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import KubeAPI
import NodeBuilders

/// Hands kubelet this machine's API server once etcd serves, and waits until it is ready.
struct APIServerStep: Step {
    let api: any ControlPlaneAPI
    let pods: StaticPods
    let restart: APIServerRestart
    let sandboxImage: SandboxImage
    /// Whether the controller manager and the scheduler may start while the API server finishes its own start.
    var overlaps: @Sendable () async throws -> Bool = { false }
    /// They do so once, since they are withdrawn from an API server that never gets ready.
    let hasOverlapped = SharedValue<Bool>()

    let name = "api-server"
    let activity = "waiting for the API server"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(15)

    private static let manifest = NodePaths.apiServerManifest

    func converge(_ observer: any StepObserver) async throws {
        let podState = try await pods.podState(of: Self.manifest)
        if case .absent = podState { try await pods.hand(Self.manifest) }
        do {
            try await api.ready()
        } catch {
            restart.noteSilence()
            // Any earlier, they would be refused their leases and wait for seconds before they ask again.
            if (error as? Failure)?.cause is KubeError, hasOverlapped.value != true, try await overlaps() {
                hasOverlapped.value = true
                for name in try await pods.dependents(.absent) { try await pods.hand(name) }
            }
            // An API server that is down has nothing to interrupt, so it need not wait for its turn.
            if case .outdated = podState, Self.isDown(error) { try await pods.hand(Self.manifest) }
            if Self.isDown(error), let absence = await sandboxImage.absence() { throw absence }
            throw error
        }
    }

    static func isDown(_ error: any Error) -> Bool {
        ((error as? Failure)?.cause as? FetchError)?.code == "connection-refused"
    }
}

/// Restarts a running API server whose manifest has changed, in its turn and after another machine has taken over the
/// address.
struct APIServerRestartStep: Step {
    let api: any ControlPlaneAPI
    let pods: StaticPods
    let restart: APIServerRestart
    let turn: RestartTurn
    let recess: AddressSuspension
    /// Receives the generation of the running API server.
    let runs: @Sendable (Int) async -> Void
    let holder = AddressSuspension.Holder()

    let name = "api-server-restart"
    let activity = "restarting the API server"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(5)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        if !restart.isUnderWay {
            // Read before the manifests, which may change in between.
            let applied = await pods.appliedGeneration()
            guard case .outdated = try await pods.podState(of: NodePaths.apiServerManifest) else {
                if try await turn.isTaken() { try await requireNewServer(hasStopped: true) }
                if let applied { await runs(applied) }
                restart.end()
                // protokube may have restarted since it took the turn.
                return try await turn.giveBack()
            }
            try await pods.requireSettledKubelet()
            try await turn.take(isPatient: restart.isPatient())
            await recess.begin(for: holder)
            restart.begin()
            try await pods.hand(NodePaths.apiServerManifest)
        }
        try await api.ready()
        if restart.wasSilent { recess.end(for: holder) }
        try await requireNewServer(hasStopped: restart.wasSilent)
        restart.end()
        recess.end(for: holder)
        try await turn.giveBack()
    }

    /// kubelet replaces the mirror pod when it takes a manifest; a stop alone proves nothing, since it may find an older copy.
    private func requireNewServer(hasStopped: Bool) async throws {
        if let mirror = try await api.systemPod("kube-apiserver-\(turn.identity)") {
            if try await pods.isHanded(mirror, as: NodePaths.apiServerManifest), hasStopped || mirror.isReady { return }
        } else if hasStopped {
            return
        }
        throw Failure(.waiting, code: "api-server-restarts", "kubelet is about to restart the API server")
    }
}
