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
    let recovery: PodRecovery
    /// Whether this machine's members of all etcd clusters serve.
    var etcdServes: @Sendable () async -> Bool = { true }
    /// The least time between two looks at a server that is not ready, which cost more than the polls.
    var mendingInterval = Duration.zero
    let lastMend = SharedValue<(time: Duration, fault: Failure?)>()
    /// Whether the controller manager and the scheduler may start while the API server finishes its own start.
    var overlaps: @Sendable () async throws -> Bool = { false }
    /// They do so once, since they are withdrawn from an API server that never gets ready.
    let hasOverlapped = SharedValue<Bool>()

    let name = "api-server"
    let activity = "waiting for the API server"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(15)
    /// A corrected manifest may come at any time.
    let overduePoll: Duration? = .seconds(2)

    private static let manifest = NodePaths.apiServerManifest

    func converge(_ observer: any StepObserver) async throws {
        if try await pods.podState(of: Self.manifest) == .absent { try await pods.start(Self.manifest) }
        do {
            try await api.ready()
        } catch {
            if error is CancellationError { throw error }
            restart.noteSilence()
            // Any earlier, they would be refused their leases and wait for seconds before they ask again.
            if (error as? Failure)?.cause is KubeError, hasOverlapped.value != true, try await overlaps() {
                hasOverlapped.value = true
                for name in try await pods.dependents(.absent) { try await pods.start(name) }
            }
            throw try await fault(isDown: Self.isDown(error)) ?? error
        }
        lastMend.value = nil
    }

    /// Looks after a server that is not ready, and returns what is known to be wrong.
    private func fault(isDown: Bool) async throws -> Failure? {
        if let last = lastMend.value, recovery.now() - last.time < mendingInterval { return last.fault }
        let absence = isDown ? await sandboxImage.absence() : nil
        let mayBeBlamed = absence == nil ? await etcdServes() : false
        var fault = try await recovery.mend(
            Self.manifest,
            isDown: isDown,
            isInBackOff: isDown,
            mayBeBlamed: mayBeBlamed
        )
        // The former settings are about to start, which the retries after a permanent failure would be slow to notice.
        fault = fault.map { Failure(.waiting, code: $0.code, $0.message, hint: $0.hint) }
        lastMend.value = (recovery.now(), absence ?? fault)
        return absence ?? fault
    }

    static func isDown(_ error: any Error) -> Bool {
        ((error as? Failure)?.cause as? FetchError)?.code == "connection-refused"
    }
}
