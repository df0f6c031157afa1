// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI

/// Applies add-ons of the current generation: at once when it changes, and every few minutes to correct drift.
///
/// A pipeline has two. The first applies the add-ons that the cluster cannot work without, and the machine is not up before that. The
/// second applies all others and removes those that are gone; one that fails there is only reported.
struct AddonsStep: Step {
    let isEssential: Bool
    private let source: AddonSource
    private let cluster: any TrialCluster
    private let clock: any Clock<Duration>
    private let elapsed: @Sendable () -> Duration
    /// Receives the generation that is followed, and why no newer one could be read.
    private let follows: @Sendable (Int, Failure?) async -> Void
    private let schedule = SharedValue<AddonSchedule>()
    private let awaitedMinor = SharedValue<Int>()
    /// Since when kube-proxy has been waiting for its images.
    private let heldSince = SharedValue<Duration>()
    /// The keys of the add-ons that are tried again before the next pass is due.
    private let unsettled = SharedValue<[String]>()
    /// What a ``PolicyHandover`` has waited for at the last look.
    private let handoverObstacle = SharedValue<String>()
    /// What the store has said about working add-ons, by generation, key and digest, so that going back does not need it.
    private let working = SharedValue<[String: TrialRun.Working?]>()
    var now: @Sendable () -> Date = { Date() }
    /// Receives the outcomes of a pass, and the keys of all add-ons.
    var surveys: @Sendable ([AddonReconciler.Outcome], [String]) async -> Void = { _, _ in }

    var name: String { isEssential ? "addons" : "custom-addons" }
    var activity: String { isEssential ? "applying add-ons" : "applying custom add-ons" }
    let patience: Duration = .seconds(300)
    /// How soon a new generation is noticed; the schedule decides whether anything is applied.
    var cadence: Duration { .seconds(unsettled.value?.isEmpty == false ? 5 : 10) }

    init(
        isEssential: Bool,
        source: AddonSource,
        cluster: any TrialCluster,
        clock: any Clock<Duration>,
        follows: @escaping @Sendable (Int, Failure?) async -> Void = { _, _ in }
    ) {
        (self.isEssential, self.source, self.cluster, self.clock, self.follows) = (
            isEssential, source, cluster, clock, follows
        )
        elapsed = clock.stopwatch()
    }

    /// An add-on that the API server refuses must not keep machines from being repaired.
    func blocks(after failure: Failure) -> Bool { failure.code != "addon-not-applied" }

    func converge(_ observer: any StepObserver) async throws {
        guard let published = try await published() else { return }
        try await apply(published, observer)
        heldSince.value = published.awaitedImages == nil ? nil : heldSince.value ?? elapsed()
        guard !isEssential, let since = heldSince.value, elapsed() - since > .seconds(900) else { return }
        throw Failure(
            .transient,
            code: "proxy-image-awaited",
            "kube-proxy keeps its image until all API servers have the new release, and all nodes have \(published.awaitedImages?.names.first ?? "")",
            hint:
                "see which machines have not taken the generation: kopslite get instances \(source.clusterState.boot.clusterName)"
        )
    }

    private func apply(_ published: AddonSource.Set, _ observer: any StepObserver) async throws {
        // kube-proxy follows within the same generation.
        if published.awaitedMinor != awaitedMinor.value { schedule.value = nil }
        awaitedMinor.value = published.awaitedMinor
        var next = schedule.value ?? AddonSchedule()
        let (isDue, again) = (next.isDue(at: elapsed(), generation: published.generation), unsettled.value ?? [])
        guard isDue || !again.isEmpty || handoverObstacle.value != nil else { return }
        let gone = try await handedOver(of: published, observer)
        guard isDue || !again.isEmpty || !gone.isEmpty else { return }
        let set = try published.addonSet(without: gone)
        var reconciler = AddonReconciler(set, in: cluster, clock: clock)
        reconciler.secrets = try await source.secrets()
        reconciler.now = now
        reconciler.trials = TrialRun(in: cluster, isUrgent: published.isUrgent == true) { key, digest in
            try await working(key, digest: digest, before: published)
        }
        // Waiting for a kind that may never be served would hold up all other steps; the pipeline retries instead.
        reconciler.patience = isEssential ? .seconds(5) : .zero
        let isMine = { (key: String) in
            (set.addons.contains { $0.key == key } && published.isRequired(key)) == isEssential
        }
        let outcomes = try await reconciler.reconcile {
            isMine($0) && (isDue || (again + gone).contains($0))
        } observe: {
            await tell(observer, of: $0)
        }
        await surveys(outcomes, set.addons.map(\.key))
        unsettled.value = outcomes.filter { $0.failure != nil || $0.isMoving }.map(\.key)
        // A pass that could not be recorded is repeated whole.
        if isDue, unsettled.value?.contains(AddonInventory.reference.name) != true {
            next.finished(at: elapsed(), generation: published.generation, succeeded: true)
        }
        schedule.value = next
        if let failure = failure(of: outcomes, among: set.addons.count { isMine($0.key) }) { throw failure }
    }

    /// The keys of the add-ons that the generation still has, although the machines have taken over their work.
    private func handedOver(of published: AddonSource.Set, _ observer: any StepObserver) async throws -> [String] {
        let isSuperseded = !isEssential && published.index?.addons[PolicyHandover.key]?.isSuperseded == true
        let obstacle = isSuperseded ? try await PolicyHandover.obstacle(in: cluster) : nil
        if let obstacle, obstacle != handoverObstacle.value {
            await observer.progress("\(PolicyHandover.key): \(obstacle)")
        }
        handoverObstacle.value = obstacle
        return isSuperseded && obstacle == nil ? [PolicyHandover.key] : []
    }

    private func working(_ key: String, digest: String, before set: AddonSource.Set) async throws -> TrialRun.Working? {
        let generation = "\(set.generation) "
        var known = (working.value ?? [:]).filter { $0.key.hasPrefix(generation) }
        if let found = known[generation + key + digest] { return found }
        let found = try await AddonHistory(source: source).working(key, digest: digest, before: set)
        known.updateValue(found, forKey: generation + key + digest)
        working.value = known
        return found
    }

    private func published() async throws -> AddonSource.Set? {
        guard isEssential else { return try await source.readCache() }
        let (set, storeFailure) = try await source.current()
        await follows(set.generation, storeFailure)
        return set
    }

    private func tell(_ observer: any StepObserver, of event: AddonReconciler.Event) async {
        switch event {
        case .began(let addon) where isEssential: await observer.partBegan("addons:\(addon)")
        case .succeeded(let addon) where isEssential: await observer.partEnded("addons:\(addon)")
        case .progress(let text): await observer.progress(text)
        default: break
        }
    }

    /// Combines all failed add-ons into one failure; `total` counts those that were not tried as well.
    private func failure(of outcomes: [AddonReconciler.Outcome], among total: Int) -> Failure? {
        let reasons = outcomes.compactMap { outcome in outcome.failure.map { "\(outcome.name): \($0)" } }
        guard !reasons.isEmpty else { return nil }
        let isRetryable = outcomes.contains { $0.failure?.isTransient == true }
        let update = "kopslite update cluster \(source.clusterState.boot.clusterName) --yes"
        // A permanent failure would be reported instead of those of earlier steps, such as a backup's.
        return Failure(
            isRetryable || !isEssential ? .transient : .permanent,
            code: "addon-not-applied",
            "\(reasons.count) of \(max(total, reasons.count)) add-ons could not be applied: \(reasons.joined(separator: "; "))",
            hint: isRetryable ? nil : "fix the add-on and publish it with `\(update)`"
        )
    }
}
