// SPDX-License-Identifier: Apache-2.0

/// Hands kubelet the static pods that depend on the API server.
///
/// They have to wait because kubelet 1.20 blocks for 10 s on each static pod while no API server answers, one pod at a
/// time.
struct ManifestsStep: Step {
    let pods: StaticPods

    let name = "manifests"
    let activity = "installing static pods"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(30)

    func converge(_ observer: any StepObserver) async throws {
        for name in try await pods.dependents(.absent) { try await pods.start(name) }
    }
}
