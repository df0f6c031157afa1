// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
package import Machines

/// An upgrade over any number of minor releases, in which every machine takes each step before the next is declared.
///
/// It keeps no record of its own: the current generation says which steps are left.
package struct UpgradeWalk {
    package let steps: [UpgradeStep]
    /// How to leave the state in which the walk ends, if the upgrade is then unfinished.
    package let advice: [String]
    /// What the machines lack for the release at which the walk ends, and the pods that its drains cannot move.
    package let warnings: [String]
    /// Since when the API servers have counted the use of removed APIs.
    package let notes: [String]
    fileprivate let upgrade: ClusterUpgrade

    /// What the machines have found out about the end of the upgrade, once they have taken its first half.
    package func lateWarnings() async throws -> [String] {
        let board = try await StatusBoard.read(of: upgrade.name, in: upgrade.repository.store)
        return FinishRefusal.all(of: upgrade.declaration.cluster, on: board).map(\.description)
    }

    /// Takes the steps; if it fails, planning and running it again goes on from there.
    ///
    /// - Parameters:
    ///   - progress: Is told of each step before it is taken, and of the programs that were not asked about it.
    ///   - reconcile: Publishes the specs, and returns when every machine runs them.
    /// - Throws: What `reconcile` throws; ``CommandFailure`` if somebody else changes the versions, or etcd lags.
    package func run(
        progress: (String) -> Void,
        reconcile: (ResolvedCluster) async throws -> Void
    ) async throws {
        let request = UpdateRequest(repository: upgrade.repository, cluster: upgrade.declaration.cluster)
        try await UpdatePlanner(request, in: upgrade.world).refuseOutdatedAgents()
        var expected = upgrade.declaration.versions
        var hasBegun = false
        func take(_ versions: ClusterVersions) async throws {
            let declaration = try await VersionDeclaration(of: upgrade.name, in: upgrade.repository)
            // The steps may have been planned from an old head.
            guard declaration.versions == expected, hasBegun || declaration.published == upgrade.published else {
                throw CommandFailure(
                    "somebody else has changed the versions of \(upgrade.name) during the upgrade",
                    remedy: "see the change with kopslite log \(upgrade.name); to go on, run the same command again"
                )
            }
            let cluster = try await declaration.cluster(with: versions, channel: upgrade.location)
            if let old = declaration.published { try await upgrade.refuseFatalSettings(in: cluster, after: old) }
            try await declaration.declare(versions, channel: upgrade.location, by: upgrade.world.author)
            (expected, hasBegun) = (versions, true)
            try await reconcile(cluster)
        }
        // The last published step may not have reached every machine; but whoever goes back has given up on that.
        let isWayBack = steps.contains { $0.new.kubernetes < $0.old.kubernetes }
        if steps.isEmpty || (expected == upgrade.start && !isWayBack) { try await take(upgrade.start) }
        for (number, step) in steps.enumerated() {
            progress("Step \(number + 1) of \(steps.count): \(step.summary)")
            // The plan has said this of the first step.
            if step.old != upgrade.start {
                for line in try await upgrade.unasked(before: step.new, after: step.old) {
                    progress("warning: \(line)")
                }
            }
            if step.new.kubernetes.minor > step.old.kubernetes.minor { try await waitForEtcd(of: step.new) }
            try await take(step.new)
        }
    }

    /// Members restart one at a time after their machines have applied a generation, so they may not be done yet.
    private func waitForEtcd(of versions: ClusterVersions) async throws {
        let elapsed = upgrade.world.stopwatch()
        for etcd in upgrade.declaration.cluster.etcdClusters {
            let place = EtcdPlace(upgrade.name, etcd.name, in: upgrade.repository.store)
            while let release = try await place.registers.read(.record)?.value.release,
                let running = EtcdVersion(reported: release), !versions.policy.accepts(etcd: running.description)
            {
                guard elapsed() < .seconds(900) else {
                    throw CommandFailure(
                        "a member of etcd \(etcd.name) still runs \(release) after 15 minutes, which is too old for"
                            + " Kubernetes \(versions.kubernetes)",
                        remedy: "see why with \(place.commands.status); then run the same command again"
                    )
                }
                try await upgrade.world.clock.sleep(for: .seconds(2))
            }
        }
    }
}

extension ClusterUpgrade {
    /// Plans every step to a release, and makes sure that the files of all of them exist.
    package func walk(to target: UpgradeTarget, finishing: Bool) async throws -> UpgradeWalk {
        let release = try await release(for: target)
        guard published != nil else {
            throw CommandFailure(
                "\(name) has no current generation to upgrade from",
                remedy:
                    "declare the release with kopslite upgrade cluster \(name) --kubernetes-version \(release) --yes"
            )
        }
        let path = try await path(to: release, finishing: finishing)
        var end: ResolvedCluster?
        for step in path.steps { end = try await verified(step.new) }
        if let end { try await refuseFatalSettings(in: end, after: start) }
        let use = await apiUse(before: path.end)
        var warnings: [String] =
            RuntimeAge.warnings(for: declaration.cluster, with: path.end)
            + RemovedSettings.warnings(for: declaration.cluster, in: path.end.kubernetes, serving: path.end.served)
            + use.warnings
        if let end { warnings += try await SiteInventory.shortfalls(of: end, in: repository, world) }
        if let first = path.steps.first { warnings += try await unasked(before: first.new, after: start) }
        if path.steps.contains(where: \.drains) {
            warnings += try await ImmovablePods.warnings(on: nil, of: declaration.cluster, in: repository, world)
        }
        let patches = Set(PatchRelease.all(for: declaration.cluster, etcd: declaration.versions.etcd).map { $0.title })
        if !patches.isEmpty, location != Channel.disabled.name {
            let titles = patches.sorted().joined(separator: ", ")
            warnings.append("upgrade cluster proposes these patch releases only without --to: \(titles)")
        }
        return UpgradeWalk(
            steps: path.steps,
            advice: path.end.choices(for: name),
            warnings: warnings,
            notes: use.notes,
            upgrade: self
        )
    }
}
