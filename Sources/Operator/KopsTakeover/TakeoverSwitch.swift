// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import EtcdRecords
import Foundation
import StateStore
import Update

/// Replaces kops' control planes with ours, one recorded step after the other.
struct TakeoverSwitch {
    typealias Hold = TakeoverProgress.Hold
    typealias Cutover = TakeoverProgress.Cutover

    private let journal: TakeoverJournal
    private let site: TakeoverSite
    private let kops: KopsCluster
    private let etcdBinaries: String?

    private var progress: TakeoverProgress { journal.record.progress }
    private var holder: TakeoverHold { TakeoverHold(journal: journal) }
    private var successors: Successors { Successors(journal: journal, site: site) }

    init(_ journal: TakeoverJournal, etcdBinaries: String?) async throws {
        self.journal = journal
        self.etcdBinaries = etcdBinaries
        site = try journal.site
        kops = try await KopsCluster(journal.name, in: journal.record.source, journal.world)
    }

    func run() async throws {
        do {
            if progress.step < .terminated { try await holder.requireUnchanged() }
            // Nothing stands by for a switch of format 1, so that begins again while it still can.
            if let cutover = progress.cutover, !cutover.hold.isPrepared, try await isIntact() {
                try await journal.reach(.freezing(cutover.hold, cutover.attempt))
            }
            var attempts: Set<String> = []
            while progress.step < .switched {
                if case .freezing(_, let attempt) = progress { attempts.insert(attempt.id) }
                guard attempts.count < 3 else {
                    throw CommandFailure("kops' API servers have not stayed down in three attempts")
                }
                try await journal.reach(next())
            }
        } catch {
            // If this fails too, the message names the command that brings an API back.
            try? await thaw(after: error)
            throw error
        }
    }

    /// Whether nobody has told any of kops' control planes to end.
    private func isIntact() async throws -> Bool {
        guard case .switching(.fenced, let cutover) = progress else { return progress.step < .fenced }
        return try await Set(site.controlPlanes().map(\.name)).isSuperset(of: cutover.attempt.controlPlanes)
    }

    /// Lets kops' API servers come back at once, if they can; after an obstacle, they are the only ones that can.
    private func thaw(after error: any Error) async throws {
        guard let hold = progress.hold, let attempt = progress.attempt, progress.step <= .fenced else { return }
        if !(error is TakeoverObstacle), try await !isIntact() { return }
        do {
            if progress.cutover != nil { try await journal.reach(.freezing(hold, attempt)) }
        } catch let error where !(error is CommandFailure) {
            // The store refuses writes. Whoever goes on from this step fences all machines again, and so learns of the thaw.
            guard try await journal.repository.takeover(of: site.name)?.record.step == .snapshotted else { throw error }
        }
        try await Freeze(attempt, of: kops, journal).thaw()
    }

    /// Takes one step, and returns where that has led.
    private func next() async throws -> TakeoverProgress {
        switch progress {
        case .planned:
            journal.progress("importing the specs, keys and secrets")
            let specs = [journal.record.cluster] + journal.record.otherSpecs
            try await journal.renewing { [store = journal.store, kops] in try await store.write(specs, withKeysOf: kops)
            }
            return .imported
        case .imported:
            journal.progress("holding kops, its controllers, and the launches of its groups")
            try await kops.freezeFolder.proveWritable()
            try await KopsFolder(store: journal.repository.authenticated.base, parts: [site.name, "rollout"])
                .proveWritable()
            return .holding(try await holder.begin())
        case .holding(let hold): return .held(try await holder.suspend(hold))
        case .held(var hold) where !hold.isPrepared:
            // A record of format 1 gets its new format before the cloud changes.
            try await journal.reach(progress)
            try await update()
            hold.isPrepared = true
            return .held(hold)
        case .held(let hold):
            try await successors.launch(before: hold.before)
            return .switching(.snapshotted, try await takeSnapshot(hold))
        case .freezing(let hold, let attempt):
            try await Freeze(attempt, of: kops, journal).thaw()
            return .held(hold)
        case .switching(let stage, let cutover): return try await next(after: stage, of: cutover)
        case .switched, .committing, .committed, .finished: return progress
        }
    }

    private func next(after stage: Cutover.Stage, of cutover: Cutover) async throws -> TakeoverProgress {
        let verification = TakeoverVerification(journal: journal, site: site, cutover: cutover)
        let again = TakeoverProgress.freezing(cutover.hold, cutover.attempt)
        switch stage {
        case .snapshotted:
            return try await fence(cutover.attempt.controlPlanes, of: cutover) ? .switching(.fenced, cutover) : again
        case .fenced: return try await terminate(cutover) ? .switching(.terminated, cutover) : again
        case .terminated:
            try await journal.store.orderRestore(of: cutover.backup, members: site.members)
            // The API comes first, and needs no further write to the cloud.
            if cutover.hold.isPrepared, cutover.outage == nil {
                return .switching(stage, try await verification.awaitAPI())
            }
            journal.progress("parking kops' volumes")
            try await site.cloud.parkVolumes(of: site.name, before: cutover.hold.before)
            try await journal.store.removePendingMark()
            try await kops.freezeFolder.clear()
            return .switching(.parked, cutover)
        case .parked:
            try await site.refuseNewVolumesOfKops()
            if !cutover.hold.isPrepared { try await update() }
            return .switching(.claimed, cutover)
        case .claimed:
            journal.progress("letting the groups launch machines again")
            try await site.cloud.resumeLaunches(of: site.name, for: InstanceRole.allCases, before: cutover.hold.before)
            return .switching(.launched, cutover)
        case .launched:
            if cutover.outage == nil { return .switching(stage, try await verification.awaitAPI()) }
            try await verification.awaitWorkers()
            return .switched(cutover)
        }
    }

    /// Publishes the generation, and gives the cloud all that our machines need.
    private func update() async throws {
        try await journal.renewing { [site, repository = journal.repository, report = journal.progress] in
            _ = try await UpdateApplier.run(for: site.name, in: repository, site.world, progress: report) {
                let request = UpdateRequest(repository: repository, cluster: try await repository.resolved(site.name))
                let plan = try await UpdatePlanner(request.with { $0.isOfTakeover = true }, in: site.world).plan()
                try plan.refuseRemovalOfMachines()
                return plan
            }
        }
    }

    private func takeSnapshot(_ hold: Hold) async throws -> Cutover {
        try await PrivateDirectory.with { directory in
            let tools = try await journal.renewing { [site, etcdBinaries] in
                try await site.requireLaterWrites()
                return try await EtcdTools(for: site.cluster, in: etcdBinaries, downloadingTo: directory, site.world)
            }
            try await holder.requireUnchanged()
            let machines = try await site.controlPlanes().filter(\.isLaunchedByKops).map(\.name)
            guard
                let attempt = TakeoverProgress.Attempt(
                    id: String(UUID().uuidString.lowercased().prefix(8)),
                    controlPlanes: machines
                )
            else {
                throw TakeoverObstacle("kops' control planes have gone before a snapshot was taken")
            }
            try await journal.reach(.freezing(hold, attempt))
            let freeze = try await Freeze(attempt, of: kops, journal)
            defer { withExtendedLifetime(freeze) {} }
            try await freeze.prepare()
            journal.progress("stopping kops' API servers")
            let frozen = journal.world.now
            try await freeze.command(.freeze, on: machines, within: .seconds(180))
            journal.progress("taking and verifying the snapshot")
            let (taken, pieces) = try await freeze.snapshot()
            let backup = try await journal.renewing { [store = journal.store] in
                try await store.write(snapshot: taken, from: pieces, with: tools)
            }
            return Cutover(hold: hold, attempt: attempt, frozen: frozen, backup: backup)
        }
    }

    /// Returns whether API servers have been down since the snapshot, in which case they stay so.
    private func fence(_ machines: [String], of cutover: Cutover) async throws -> Bool {
        do {
            try await Freeze(cutover.attempt, of: kops, journal).command(.fence, on: machines, within: .seconds(30))
            return true
        } catch let failure as CommandFailure {
            journal.progress(
                "\(failure.reasons.joined(separator: "; ")), so there may be writes after the snapshot; taking another"
            )
            return false
        }
    }

    /// Returns `false` if the snapshot is outdated.
    private func terminate(_ cutover: Cutover) async throws -> Bool {
        try await holder.requireNoUpdate()
        let machines = cutover.attempt.controlPlanes
        let remaining = try await site.controlPlanes().map(\.name).filter(machines.contains)
        if remaining.count == machines.count, let reason = try await successors.obstacle() {
            throw CommandFailure("the new control planes no longer stand by: \(reason)")
        }
        guard try await fence(remaining, of: cutover) else { return false }
        journal.progress("terminating kops' control planes")
        _ = try await site.cloud.terminate(machines, of: site.name)
        return true
    }
}

extension UpdatePlan {
    /// Nothing could be drained during a switch.
    func refuseRemovalOfMachines() throws {
        guard !removal.machines.isEmpty else { return }
        throw CommandFailure(
            "kops' specs have no room for the machines \(removal.machines.joined(separator: ", "))",
            remedy: "under kops, raise maxSize of their groups, or remove them"
        )
    }
}

extension TakeoverSite {
    /// Once kops' volumes are parked, `kops update` makes blank ones, which a control plane might attach.
    func refuseNewVolumesOfKops() async throws {
        let volumes = try await cloud.survey(of: cluster).volumes.values.sorted()
        guard !volumes.isEmpty else { return }
        throw CommandFailure(
            "kops has made the volumes \(volumes.joined(separator: ", ")) for etcd since its own were parked",
            remedy: "delete them, and keep kops from updating \(name)"
        )
    }
}
