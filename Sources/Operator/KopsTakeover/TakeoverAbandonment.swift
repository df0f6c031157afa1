// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import Keys
import StateStore

/// Gives a cluster back to kops, from any step before the commit.
struct TakeoverAbandonment {
    let journal: TakeoverJournal

    private var record: TakeoverRecord { journal.record }

    /// What it loses, in a sentence.
    static func loss(of record: TakeoverRecord, _ store: TakeoverImport) async throws -> String {
        guard let cutover = record.progress.cutover, record.step >= (cutover.hold.isPrepared ? .terminated : .claimed)
        else {
            return "This loses no write, because no new control plane has the snapshot."
        }
        let time = cutover.frozen.formatted(.iso8601)
        if try await store.hasStarted() {
            return
                "This loses every write to the API since \(time), because kops' volumes have none of them. Pods that were started since"
                + " then are stopped, and the machines that kopslite has launched are terminated without a drain."
        }

        return "This loses no write yet, but a new control plane may start at any moment; its writes would be lost."
    }

    /// Returns what the operator has to know afterwards.
    func run() async throws -> [String] {
        var advice: [String] = []
        if record.abandonment != .done {
            try await journal.change { $0.abandonment = .begun }
            if let hold = record.progress.hold { advice = try await giveBack(hold) }
            try await TakeoverHold(journal: journal).releaseKops()
            try await journal.change { $0.abandonment = .done }
        }
        // The record goes last, so that an interrupted run is known as such.
        let (layout, store) = (ClusterLayout(clusterName: journal.name), journal.repository.authenticated.base)
        for key in try await store.list(layout.root())
        where try ![layout.takeover(), layout.keyring(), layout.rollout()].contains(key) {
            try await store.remove(key, when: .always)
        }
        try await journal.repository.forget(journal.name)
        return advice
    }

    /// kops' API comes back first, so that no refusal of what is only tidied up can keep it away.
    private func giveBack(_ hold: TakeoverProgress.Hold) async throws -> [String] {
        let site = try journal.site
        let kops = try await KopsCluster(journal.name, in: record.source, journal.world)
        var freeze: Freeze?
        if let attempt = record.progress.attempt { freeze = try await Freeze(attempt, of: kops, journal) }
        var stuck: [String] = []
        do {
            if record.step < .terminated { try await freeze?.order(.thaw) }
        } catch let error where !(error is CancellationError) {
            // Fenced machines are replaced instead, and the helpers of the others give up by themselves.
            journal.heartbeat = {}
            stuck = try await freeze?.fenced() ?? []
        }
        if record.step >= .held { try await exchangeMachines(hold, at: site, including: stuck) }
        // Before dns-controller runs again, whose records this would remove too.
        let zone =
            record.step >= .terminated
            ? try await ClusterZone(of: site.name, in: journal.repository, journal.world)?.warningOfClearing() : nil
        // Resolvers remember a missing name for long. The tidying repeats this, and reports a refusal.
        if record.step >= .terminated { try? await site.cloud.restoreRecords(of: site.name, to: hold.before) }
        journal.progress("waiting for kops' API")
        try await journal.wait("kops' API did not come back", within: .seconds(1200)) {
            try await journal.asking { api in
                try await TakeoverHold(journal: journal).releaseControllers(hold, in: api)
                try await Freeze.deletePods(in: api)
                return nil
            }
        }
        var advice = record.step >= .held ? try await tidyUp(hold, at: site) : []
        try await site.cloud.resumeLaunches(of: site.name, for: InstanceRole.allCases, before: hold.before)
        if let freeze { try await freeze.clear() } else { try await kops.freezeFolder.clear() }
        if let zone { advice.append(zone) }
        if kops.fingerprint != record.fingerprint {
            advice.append("kops' store has changed meanwhile, so run kops update cluster --yes.")
        }
        return advice
    }

    /// Our machines serve until the groups are able to launch those of kops in their place.
    private func exchangeMachines(
        _ hold: TakeoverProgress.Hold,
        at site: TakeoverSite,
        including stuck: [String]
    ) async throws {
        try await site.cloud.suspendLaunches(of: site.name)
        journal.progress("giving the volumes and templates back")
        try await journal.renewing { try await site.cloud.restoreLaunches(of: site.name, to: hold.before) }
        if record.step >= .terminated {
            try await site.cloud.resumeLaunches(of: site.name, for: [.controlPlane], before: hold.before)
        }
        journal.progress("terminating the machines that kopslite has launched")
        var leaving = Set(stuck)
        try await journal.wait("the new machines did not end", within: .seconds(900)) {
            // A launch may have been under way.
            leaving.formUnion(try await site.cloud.machines(of: site.name).filter { !$0.isLaunchedByKops }.map(\.name))
            return try await site.cloud.terminate(leaving.sorted(), of: site.name).first.map {
                "\($0) has not ended yet"
            }
        }
        try await site.cloud.resumeLaunches(of: site.name, for: InstanceRole.allCases, before: hold.before)
    }

    private func tidyUp(_ hold: TakeoverProgress.Hold, at site: TakeoverSite) async throws -> [String] {
        let hasStarted = try await journal.store.hasStarted()
        var advice: [String] = []
        journal.progress("giving the roles and groups back")
        let kept = try await journal.renewing {
            try await site.cloud.restore(site.name, to: hold.before, keepingVolumes: hasStarted)
        }
        if !kept.isEmpty {
            advice.append(
                "The lost writes are on the parked volumes \(kept.joined(separator: ", ")); delete these when you no longer need them."
            )
        }
        if hasStarted {
            advice.append(
                "etcd's revisions have gone back, so replace the workers with kops rolling-update cluster --force --yes."
            )
        }
        return advice
    }
}
