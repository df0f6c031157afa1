// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI

/// A change of an add-on on its way to the pods: to one of each workload, and after a trial to a tenth at a time.
///
/// It holds only what the pods cannot tell once they have been replaced. Times are in seconds since 1970.
///
/// - Shape: the member `trial` of the add-on's record in the ``AddonInventory``.
package struct AddonTrial: Codable, Sendable, Equatable {
    package enum Stage: String, Codable, Sendable {
        /// One pod of each workload has the change.
        case trying
        /// The others follow.
        case rolling
        /// The same without a trial or a verdict, for an urgent change and for a return to what has worked.
        case trusted
    }

    /// What is remembered of a workload.
    struct Part: Codable, Sendable, Equatable {
        /// The nodes on which its pod did not work before the change.
        var excused: [String] = []
        /// The nodes that have been chosen for the trial of a DaemonSet.
        var canaries: [String] = []
    }

    /// Why a change goes no further.
    package struct Verdict: Codable, Sendable, Equatable {
        package var reason: String
        /// The last lines of the pod's log.
        package var log: [String] = []
        /// The newest generation with the objects that have last worked; `nil` if the store has not told.
        package var workingGeneration: Int?
        /// Whether those have been applied again.
        package var isTakenBack = false
    }

    enum Step: Equatable {
        case wait
        /// Record this in its place.
        case become(AddonTrial)
        case fail(String, pod: PodSight?)
        case finish
    }

    /// That of the add-on with the change.
    package let digest: String
    package var stage: Stage
    package var verdict: Verdict?
    /// By the names of the workloads that had a working pod; the others have nothing to lose.
    var parts: [String: Part] = [:]
    let began: Int
    /// When the last node was chosen, or the trial was last seen to be held up by something else.
    var chosen: Int

    /// How long the first pod has to stay ready.
    static let length = 30
    /// The same for the others; a container without a probe is ready for a moment even if it exits at once.
    static let settling = 10
    /// How long a pod may run without being ready, and how long one that does not start holds up the next.
    static let patience = 300
    /// After this, a change fails if none of its pods has started.
    static let deadline = 1800

    /// Begins with a look at the workloads just before the change; a pod that is on trial already takes it first.
    init(digest: String, stage: Stage, before sights: [WorkloadSight], after earlier: Self?, at now: Int) {
        (self.digest, self.stage, began, chosen) = (digest, stage, now, now)
        let inherited = earlier?.verdict?.isTakenBack == true ? [:] : earlier?.parts ?? [:]
        for sight in sights where sight.pods.contains(where: \.works) {
            let canaries = inherited[sight.name]?.canaries ?? []
            let failing = Set(sight.pods.filter { !$0.works }.compactMap(\.node))
            parts[sight.name] = Part(excused: failing.subtracting(canaries).sorted(), canaries: canaries)
        }
    }

    /// What follows from a look at the workloads; unless all objects `areApplied`, the change can only fail.
    func next(seeing sights: [WorkloadSight], areApplied: Bool, at now: Int) -> Step {
        guard verdict == nil else { return .wait }
        let sights = sights.filter { parts[$0.name] != nil }
        for sight in sights where stage != .trusted && sight.runs(digest) {
            for pod in sight.pods where isJudged(pod, of: sight) {
                if let fault = pod.fault { return .fail("pod \(pod.name) on \(pod.node ?? "") \(fault)", pod: pod) }
            }
        }
        var next = self
        guard areApplied, sights.allSatisfy({ $0.runs(digest) }) else {
            // No pod can start meanwhile, so this time does not count against the change.
            if stage == .trying, now - chosen > Self.patience { next.chosen = now }
            return next == self ? .wait : .become(next)
        }
        guard stage == .trying else { return sights.allSatisfy(hasRolled) ? .finish : .wait }
        let open = sights.filter { !hasPassed($0, at: now) }
        if open.isEmpty { next.stage = .rolling }
        for sight in open {
            let silent = sight.pods.filter { $0.isNew && isFresh($0) && !$0.isOnLiveNode }.compactMap(\.node)
                .filter { parts[sight.name]?.canaries.contains($0) == true }
            guard silent.count < 2 else {
                return .fail("\(silent.sorted().joined(separator: " and ")) have fallen silent with it", pod: nil)
            }
            if let node = nextCanary(of: sight, at: now) {
                next.parts[sight.name]?.canaries.append(node)
                next.chosen = now
            } else if now - chosen > Self.deadline {
                let reason = "no new pod of \(sight.name) has become ready within \(Self.deadline / 60) minutes"
                return .fail(reason, pod: sight.pods.first { $0.isNew && $0.isOnLiveNode })
            }
        }
        return next == self ? .wait : .become(next)
    }

    /// The old pods that have to make way for the trial.
    func doomed(in sight: WorkloadSight) -> [PodSight] {
        guard stage == .trying, verdict == nil, sight.runs(digest), let part = parts[sight.name] else { return [] }
        return sight.pods.filter { !$0.isNew && $0.leaving == nil && part.canaries.contains($0.node ?? "") }
    }

    /// A workload's manifest with the strategy that lets its controller go as far as it may.
    ///
    /// A DaemonSet's controller replaces all pods at once that are unavailable, or ready for less than `minReadySeconds`,
    /// so it gets no say in the first pod. Both controllers count a pod on a dead node against `maxUnavailable`.
    ///
    /// - Source: Kubernetes' `pkg/controller/daemon/update.go` and `pkg/controller/deployment/rolling.go`.
    func pacing(_ manifest: JSONValue, seeing sight: WorkloadSight) -> JSONValue {
        let isStopped = verdict?.isTakenBack == false
        let isTrying = stage == .trying && verdict == nil
        let share = isTrying ? 1 : max(1, sight.wanted / 10)
        // An old pod that is unavailable is replaced anyway, and only a DaemonSet waits until it is gone.
        let stuck = sight.pods.filter { ($0.leaving == nil ? $0.isNew : sight.isDaemonSet) && isStuck($0, of: sight) }
        // The change may be what has silenced or slowed the others, so only so many of them are passed.
        let lost = stuck.count { $0.leaving != nil && !$0.isOnLiveNode || isExcused($0, of: sight) }
        let spare = lost + min(stuck.count - lost, share)
        var spec = manifest["spec"] ?? [:]
        spec["minReadySeconds"] = .int(
            max(spec["minReadySeconds"]?.wholeNumber ?? 0, isTrying ? Self.length : Self.settling)
        )
        func rolling(_ limits: JSONValue) -> JSONValue { ["type": "RollingUpdate", "rollingUpdate": limits] }
        if sight.isDaemonSet {
            spec["updateStrategy"] =
                isTrying || isStopped ? ["type": "OnDelete"] : rolling(["maxUnavailable": .int(share + spare)])
        } else if spec.member(at: "template.spec.hostNetwork") == .bool(true) {
            // A successor may need the ports of the pod that it replaces.
            spec["strategy"] = rolling(["maxSurge": 0, "maxUnavailable": .int(share + spare)])
        } else if min(sight.wanted, spec["replicas"]?.wholeNumber ?? .max) > 1 {
            spec["strategy"] = rolling(["maxSurge": .int(spare), "maxUnavailable": .int(share)])
        } else {
            // An only replica stays until its successor is ready.
            spec["strategy"] = rolling(["maxSurge": .int(share + spare), "maxUnavailable": 0])
        }
        if isStopped, !sight.isDaemonSet { spec["paused"] = true }
        var result = manifest
        result["spec"] = spec
        return result
    }

    private func isExcused(_ pod: PodSight, of sight: WorkloadSight) -> Bool {
        // No pod of a DaemonSet has ever worked on a node that has joined since.
        parts[sight.name]?.excused.contains(pod.node ?? "") == true || sight.isDaemonSet && pod.nodeJoined > began
    }

    /// Whether a pod has been made since the change began; the clocks of control planes may differ a little.
    private func isFresh(_ pod: PodSight) -> Bool { pod.created >= began - Self.settling }

    /// Whether a pod that the change has started stands where one has worked.
    private func isJudged(_ pod: PodSight, of sight: WorkloadSight) -> Bool {
        pod.isNew && isFresh(pod) && pod.leaving == nil && pod.isOnLiveNode && !isExcused(pod, of: sight)
    }

    /// Whether a pod is not available for a reason that says nothing about the change.
    private func isStuck(_ pod: PodSight, of sight: WorkloadSight) -> Bool {
        if !pod.isOnReadyNode || pod.isSlow { return true }
        return pod.ready ?? 0 < Self.settling && isExcused(pod, of: sight) && (pod.fault != nil || sight.isDaemonSet)
    }

    private func hasPassed(_ sight: WorkloadSight, at now: Int) -> Bool {
        let new = sight.pods.filter { $0.isNew && $0.leaving == nil && $0.isOnLiveNode }
        // Nothing is to be tried where the change has left the pods alone.
        if sight.isCurrent, new.allSatisfy({ !isFresh($0) }) { return true }
        // A node's clock may be behind.
        return new.contains { min($0.ready ?? 0, now - max($0.created, began)) >= Self.length }
    }

    private func hasRolled(_ sight: WorkloadSight) -> Bool {
        sight.isCurrent
            && sight.pods.allSatisfy { $0.ready ?? 0 >= Self.settling || !isFresh($0) || isStuck($0, of: sight) }
    }

    /// The node that gets the change next, a worker if possible; a second one goes if the first is slow.
    private func nextCanary(of sight: WorkloadSight, at now: Int) -> String? {
        guard sight.isDaemonSet, let part = parts[sight.name] else { return nil }
        let taken = part.canaries.filter(sight.liveNodes.contains)
        guard taken.isEmpty || taken.count == 1 && now - chosen > Self.patience else { return nil }
        guard !sight.pods.contains(where: { $0.isNew && $0.ready != nil && taken.contains($0.node ?? "") }) else {
            return nil
        }
        let old = sight.pods.filter { !$0.isNew && $0.isOnLiveNode && !part.canaries.contains($0.node ?? "") }
        func rank(_ pod: PodSight) -> (Int, Int, String) {
            (pod.works && !isExcused(pod, of: sight) ? 0 : 1, pod.isOnControlPlane ? 1 : 0, pod.node ?? "")
        }
        return old.min { rank($0) < rank($1) }?.node
    }
}
