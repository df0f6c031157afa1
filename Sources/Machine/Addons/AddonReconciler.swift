// SPDX-License-Identifier: Apache-2.0
import Core
package import FoundationEssentials
import KubeAPI

/// Makes a cluster's objects those of a set of add-ons: it records them, applies them, and prunes what was dropped.
package struct AddonReconciler: Sendable {
    /// What has become of one add-on.
    package struct Outcome: Sendable {
        package let key: String
        package var changes: [ObjectChange] = []
        /// Why it is not in the cluster as declared; `nil` if it is.
        package var failure: AddonError?
        /// Whether it has failed only because it waits for one of its Deployments to start.
        package var isWaiting = false
        package var health = AddonHealth.unavailable
        /// Whether an ``AddonTrial`` has decided what was applied, and whether that needs another pass soon.
        var isOnTrial = false
        package var isMoving = false

        package var name: String { Addon.Origin.split(key).name }
    }

    /// Follows a pass.
    package enum Event: Sendable {
        /// With the add-on's name.
        case began(String)
        case succeeded(String)
        /// A request is about to be made.
        case progress(String)
    }

    let cluster: any AddonCluster
    let clock: any Clock<Duration>
    private let set: AddonSet
    let declared: [ObjectReference]
    /// How long each add-on may spend on transient errors.
    package var patience = Duration.zero
    /// Whether the changes are only found, and not made.
    package var isDryRun = false
    package var secrets: SecretSource?
    /// Without it, every change is applied as it is declared.
    package var trials: TrialRun?
    package var now: @Sendable () -> Date = { Date() }

    package init(_ set: AddonSet, in cluster: any AddonCluster, clock: any Clock<Duration>) {
        (self.set, self.cluster, self.clock) = (set, cluster, clock)
        declared = set.addons.flatMap(\.references)
    }

    /// Applies and prunes the add-ons whose keys are chosen, and removes the chosen ones that have left the set.
    ///
    /// One that fails does not hold up the others, and loses no object. Nothing happens if another control plane has
    /// begun with a newer generation.
    ///
    /// - Throws: ``AddonError`` if the inventory cannot be read.
    package func reconcile(
        where isChosen: (String) -> Bool = { _ in true },
        observe: @escaping @Sendable (Event) async -> Void = { _ in }
    ) async throws -> [Outcome] {
        var inventory = try await readInventory()
        guard set.revision?.isOlder(than: inventory.revision) != true else { return [] }
        let addons = set.addons.filter { isChosen($0.key) }
        // First, so that an interrupted pass leaves no object unrecorded. A webhook that refuses this may be about to be mended.
        announce(addons, in: &inventory)
        try? await record { announce(addons, in: &$0) }
        let others = inventory.addons.filter { $0.value.owner != set.owner }.values.flatMap(\.references)
        let pruner = Pruner(cluster: cluster, keeping: declared + others)
        var outcomes: [Outcome] = []
        for addon in addons {
            await observe(.began(addon.name))
            outcomes.append(try await apply(addon, inventory.addons[addon.key], pruner, observe))
            if outcomes.last?.failure == nil { await observe(.succeeded(addon.name)) }
        }

        for (key, record) in inventory.addons.sorted(by: { $0.key > $1.key })
        where !set.isPartial && record.owner == set.owner && isChosen(key)
            && !set.addons.contains(where: { $0.key == key })
        {
            var outcome = Outcome(key: key)
            await observe(.progress("\(outcome.name): removing"))
            await prune(record.references, rules: [], with: pruner, into: &outcome)
            outcomes.append(outcome)
        }
        try Task.checkCancellation()
        let digests = Dictionary(addons.map { ($0.key, $0.digest) }) { first, _ in first }
        do { try await record { note(outcomes, digests, in: &$0) } } catch {
            outcomes.append(Outcome(key: AddonInventory.reference.name, failure: .transient("\(error)")))
        }
        return outcomes
    }

    private func readInventory() async throws -> AddonInventory {
        do { return try AddonInventory(await cluster.find(AddonInventory.reference)) } catch {
            try Task.checkCancellation()
            throw AddonError(error)
        }
    }

    private func apply(
        _ addon: Addon,
        _ record: AddonInventory.Record?,
        _ pruner: Pruner,
        _ observe: @escaping @Sendable (Event) async -> Void
    ) async throws -> Outcome {
        let course: TrialRun.Course?
        var (addon, obstacle) = (addon, String?.none)
        do {
            let time = Int(now().timeIntervalSince1970)
            course = try await trials?.course(of: addon, recorded: record, at: set.revision, now: time)
            addon.objects = course?.objects ?? addon.objects
            let succession = Succession(cluster: cluster)
            if addon.origin == .catalogue, course == nil, !isDryRun {
                obstacle = try await succession.obstacle(to: addon, after: record?.references ?? [])
            }
            if obstacle != nil { addon.objects = try await succession.holdingPolicies(of: addon.objects) }
        } catch {
            try Task.checkCancellation()
            return Outcome(key: addon.key, failure: .transient("its pods cannot be looked after: \(error)"))
        }
        let writer = ObjectWriter(of: addon, for: self)
        let applier = AddonApplier(target: writer, clock: clock, patience: patience)
        var results = try await applier.apply([addon], progress: { await observe(.progress($0)) })
        let removed = await removeWebhooks(among: record?.references ?? [], blocking: results[0], pruner)
        if !removed.isEmpty, !isDryRun {
            results = try await applier.apply([addon], progress: { await observe(.progress($0)) })
        }
        var outcome = Outcome(key: addon.key, changes: await writer.changes + removed)
        (outcome.isOnTrial, outcome.isMoving) = (course != nil, course?.isMoving == true)
        if case .failed(let reason, let isTransient) = results[0].outcome {
            outcome.failure = isTransient ? .transient(reason) : .permanent(reason)
        } else if let obstacle {
            (outcome.failure, outcome.health) = (.transient(obstacle), .degraded)
        } else if !set.isPartial, !outcome.isOnTrial {
            await prune(record?.references ?? [], rules: addon.pruneRules, with: pruner, after: writer, into: &outcome)
        }
        outcome.isWaiting = await writer.hasWaited
        if outcome.failure == nil { outcome.health = await writer.health }
        return outcome
    }

    /// Deletes the webhooks that an add-on has dropped if one is in its way, since it is only pruned after a whole apply.
    private func removeWebhooks(
        among recorded: [ObjectReference],
        blocking result: AddonResult,
        _ pruner: Pruner
    ) async -> [ObjectChange] {
        guard !set.isPartial, case .failed(let reason, _) = result.outcome, reason.contains("webhook") else {
            return []
        }
        let webhooks = recorded.filter { $0.kind.hasSuffix("WebhookConfiguration") }
        let dropped: [ObjectReference]
        // The add-on's own failure says more than any of these.
        do { dropped = try await pruner.surplus(among: webhooks, rules: []).map(\.object) } catch { return [] }
        var removed: [ObjectChange] = []
        for object in dropped {
            if !isDryRun, (try? await cluster.remove(object)) == nil { continue }
            removed.append(ObjectChange(action: .delete, object: object))
        }
        return removed
    }

    private func prune(
        _ recorded: [ObjectReference],
        rules: [PruneRule],
        with pruner: Pruner,
        after writer: ObjectWriter? = nil,
        into outcome: inout Outcome
    ) async {
        do {
            let surplus = try await pruner.surplus(among: recorded, rules: rules)
            if surplus.contains(where: { $0.action == .delete }), let starting = try await writer?.startingWorkload() {
                throw AddonError.transient("what it has dropped stays until the start of \(starting)")
            }
            for (object, action) in surplus {
                if action == .delete, !isDryRun { try await cluster.remove(object) }
                outcome.changes.append(ObjectChange(action: action, object: object))
            }
        } catch {
            outcome.failure = AddonError(error)
        }
    }

    private func record(_ edit: (inout AddonInventory) -> Void) async throws {
        guard !isDryRun else { return }
        try await AddonInventory.change(in: cluster) { inventory in
            if set.revision?.isOlder(than: inventory.revision) != true { edit(&inventory) }
        }
    }

    private func announce(_ addons: [Addon], in inventory: inout AddonInventory) {
        inventory.revision = set.revision ?? inventory.revision
        for key in set.released { inventory.addons[key] = nil }
        for addon in addons {
            var record = inventory.addons[addon.key] ?? AddonInventory.Record(owner: set.owner)
            record.references += addon.references
            record.owner = set.owner
            inventory.addons[addon.key] = record
        }
    }

    private func note(_ outcomes: [Outcome], _ digests: [String: String], in inventory: inout AddonInventory) {
        for outcome in outcomes {
            let addon = set.addons.first { $0.key == outcome.key }
            if let addon { announce([addon], in: &inventory) }
            guard var record = inventory.addons[outcome.key] else { continue }
            let yielded = outcome.changes.filter { $0.action == .yield }.flatMap { change in
                change.fields.map { "\(change.object): \($0)" }
            }
            (record.failure, record.yielded) = (outcome.failure?.description, yielded.isEmpty ? nil : yielded)
            if outcome.failure == nil, !set.isPartial, !outcome.isOnTrial {
                (record.references, record.digest) = (addon?.references ?? [], digests[outcome.key])
            }
            inventory.addons[outcome.key] = addon == nil && outcome.failure == nil ? nil : record
        }
    }
}
