// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import StateStore
import Update

/// The point of no return: hands the add-ons and the rest of the cloud over, and deletes what only kops has needed.
struct TakeoverCommit {
    let journal: TakeoverJournal
    let hold: TakeoverProgress.Hold

    /// The plan of the update that it makes.
    static func plan(
        of name: String,
        in repository: ClusterRepository,
        _ world: any World,
        expecting digest: String? = nil,
        isPreview: Bool = false
    ) async throws -> UpdatePlan {
        var cluster = try await repository.resolved(name)
        // The specs may have been edited since the switch.
        try await TakeoverGuard.refuseUpgrade(of: cluster, in: repository)
        cluster.takeover?.stage = .committed
        let request = UpdateRequest(repository: repository, cluster: cluster).with {
            ($0.isOfTakeover, $0.expectedPlan, $0.isPreview) = (true, digest, isPreview)
        }
        return try await UpdatePlanner(request, in: world).plan()
    }

    /// Returns a line for each thing that is left of kops.
    func run(expecting digest: String?) async throws -> [String] {
        let (site, name, repository, world, progress) = (
            try journal.site, journal.name, journal.repository, journal.world, journal.progress
        )
        if journal.record.step == .switched {
            try await site.refuseNewVolumesOfKops()
            if let reason = try await journal.asking({ _ in nil }) {
                throw CommandFailure("nothing is committed, because \(reason)")
            }
            try await journal.renewing { try await site.requireLaterWrites() }
        }
        if journal.record.additions == nil {
            let expected = journal.record.step == .switched ? digest : nil
            let additions = try await journal.renewing {
                try await site.additions(in: Self.plan(of: name, in: repository, world, expecting: expected))
            }
            try await journal.change { record in
                record.additions = additions
                record.progress = .committing(hold)
            }
        }
        let folder = KopsFolder(store: try world.store(at: journal.record.source), parts: [name])
        // First, since kops delete cluster would take everything with it.
        if let config = try await folder["config"].bytes() {
            try await folder["config.taken-over"].write(config)
            try await folder.store.remove(folder["config"].key, when: .always)
        }
        try await journal.renewing {
            _ = try await UpdateApplier.run(for: name, in: repository, world, progress: progress) {
                try await Self.plan(of: name, in: repository, world)
            }
        }
        progress("deleting kops' controllers")
        try await journal.wait("kops' controllers could not be deleted", within: .seconds(300)) {
            try await journal.asking { api in
                for path in journal.record.controllers { try await api.delete(path) }
                try await TakeoverHold(journal: journal).releaseControllers(hold, in: api)
                return nil
            }
        }
        let before = hold.before
        let left = try await journal.renewing { try await site.cloud.clearAfterKops(site.cluster, before: before) }
        try await journal.reach(.committed(hold))
        let unmanaged = try await repository.existing(name).spec.addonOverrides.filter { $0.managed == false }.map(
            \.name
        )
        return left
            + (journal.record.additions?.lines ?? []).map { "\($0), which no spec declares and updates leave alone" }
            + unmanaged.map { "the add-on \($0), which nobody updates while spec.addonOverrides says managed: false" }
            + [
                "the other objects that kops has applied, such as its LimitRange and your own, which nobody updates",
                "DNS records that dns-controller has made for Services, which nobody keeps; external-dns can take them over",
                "its store \(folder.place), which holds the keys of the CA and of tokens in clear; delete it, or rotate these keys",
            ]
    }
}

extension TakeoverSite {
    /// What the update of the commit leaves alone.
    func additions(in plan: UpdatePlan) async throws -> CloudAdditions {
        try await cloud.additions(in: plan.found, beside: plan.desired.cloud)
    }
}

extension CloudAdditions {
    /// One for each object.
    var lines: [String] { map { "\($0): \($1.joined(separator: ", "))" }.sorted() }
}
