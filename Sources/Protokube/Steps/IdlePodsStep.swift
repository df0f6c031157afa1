// SPDX-License-Identifier: Apache-2.0
import NodeBuilders
import NodeOS

/// Withdraws static pods that could only fail: the API server without etcd, and the others without an API server.
///
/// Nothing is withdrawn from an API server that runs, however slow it is. The steps that start the pods hand
/// them back once they can run. It runs before every step that waits for etcd.
struct IdlePodsStep: Step {
    let api: any ControlPlaneAPI
    let pods: StaticPods
    /// Whether this machine's members of all etcd clusters serve, without which an API server does not start.
    let etcdServes: @Sendable () async -> Bool
    let now: @Sendable () -> Duration
    /// When the API server was first found not to be ready.
    private let silence = SharedValue<Duration>()

    let name = "idle-pods"
    let activity = "withdrawing static pods that cannot run"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(10)
    let isEssential = false

    /// Shorter than the 80 s after which kubelet declares the API server dead, and longer than a restart of etcd takes.
    private static let patience: Duration = .seconds(60)

    init(
        api: any ControlPlaneAPI,
        pods: StaticPods,
        etcdServes: @escaping @Sendable () async -> Bool,
        now: @escaping @Sendable () -> Duration
    ) {
        self.api = api
        self.pods = pods
        self.etcdServes = etcdServes
        self.now = now
    }

    func converge(_ observer: any StepObserver) async throws {
        let isDown: Bool
        do {
            try await api.ready()
            silence.value = nil
            return
        } catch {
            isDown = APIServerStep.isDown(error)
        }
        let since = silence.value ?? now()
        silence.value = since
        guard isDown, now() - since >= Self.patience else { return }
        for name in try await pods.dependents() { try await pods.take(name) }
        if await !etcdServes() { try await pods.take(NodePaths.apiServerManifest) }
    }
}
