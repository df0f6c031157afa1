// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeBuilders
import Turns

/// Has kubelet start a static pod as soon as its predecessor has ended.
///
/// kubelet refuses a pod while one of the same name ends, and asks again only after 10 to 15 s, or when the pod changes.
///
/// - Source: `allowStaticPodStart` in kubelet's `pod_workers.go`.
struct HandoverStep: Step {
    let pods: StaticPods
    let logs: PodLogs

    static let name = "handover"
    var name: String { Self.name }
    let activity = "asking kubelet to start static pods"
    let patience: Duration = .seconds(60)
    /// A handover wakes it.
    var cadence: Duration { .seconds(pods.lastHandover.value == nil ? 60 : 1) }
    let isEssential = false

    /// For how many seconds after a handover it nudges, which is longer than an API server may take to end.
    private static let nudgingTime: TimeInterval = 20

    func converge(_ observer: any StepObserver) async throws {
        guard let last = pods.lastHandover.value else { return }
        let isRecent = abs(pods.now().timeIntervalSince(last)) < Self.nudgingTime
        for name in try await [NodePaths.apiServerManifest] + pods.dependents() {
            guard let uid = try await pods.handed(name)?.uid else { continue }
            let isIgnored = try await logs.progress(of: uid) == .ignored
            try await pods.nudge(name, ifDue: isRecent && isIgnored)
        }
        if !isRecent { pods.lastHandover.value = nil }
    }
}
