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
    /// Is told whether the API server is ready, since no other step looks while etcd is down.
    let sees: @Sendable (Bool) async throws -> Void
    /// Since when the API server has refused every connection.
    private let silence = SharedValue<Duration>()

    let name = "idle-pods"
    let activity = "withdrawing static pods that cannot run"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(10)
    let isEssential = false

    /// Longer than a restart of the API server takes.
    private static let patience: Duration = .seconds(60)

    init(
        api: any ControlPlaneAPI,
        pods: StaticPods,
        etcdServes: @escaping @Sendable () async -> Bool,
        now: @escaping @Sendable () -> Duration,
        sees: @escaping @Sendable (Bool) async throws -> Void = { _ in }
    ) {
        self.api = api
        self.pods = pods
        self.etcdServes = etcdServes
        self.now = now
        self.sees = sees
    }

    func converge(_ observer: any StepObserver) async throws {
        var fault: (any Error)?
        do { try await api.ready() } catch { fault = error }
        // On a full disk, nodeup only takes longer to call it an outage.
        try? await sees(fault == nil)
        let isDown = fault.map(APIServerStep.isDown) ?? false
        let since = silence.value ?? now()
        silence.value = isDown ? since : nil
        guard isDown, now() - since >= Self.patience else { return }
        for name in try await pods.dependents() { try await pods.take(name) }
        if await !etcdServes() { try await pods.take(NodePaths.apiServerManifest) }
    }
}
