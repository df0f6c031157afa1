// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
package import ClusterAPI
package import ClusterState
import Core
import Machines
import StateStore

/// Brings a cluster's machines to its published generation: control planes first and one at a time, then the workers.
///
/// See <doc:0003-rolling-updates>.
package struct RollingUpdate: Sendable {
    /// How a run has ended without an error.
    package enum Outcome: Sendable {
        /// Every machine is up to date.
        case completed
        /// The next run goes on where this one has stopped.
        case paused
        /// The remaining machines stay as they are.
        case aborted
    }

    let options: RolloutOptions
    let repository: ClusterRepository
    let world: any World
    let published: PublishedMachines

    /// The published specs.
    package var cluster: ResolvedCluster { published.target.cluster }

    /// Reads a cluster's current generation; throws if there is none, or if its keyring is not at hand.
    package init(
        of name: String,
        options: RolloutOptions = RolloutOptions(),
        in repository: ClusterRepository,
        _ world: any World
    ) async throws {
        (self.options, self.repository, self.world) = (options, repository, world)
        published = try await PublishedMachines(of: name, in: repository, world)
    }

    /// What would be done; if Kubernetes does not answer, the plan does without it, unless it is for reboots.
    package func plan() async throws -> RolloutPlan {
        let launched = try await published.machines()
        var planner = try await RolloutPlanner(
            target: published.target,
            options: options,
            launched: launched,
            in: repository
        )
        try await planner.findWarmed(in: published.cloud)
        var silence: String?
        do {
            if !options.isCloudOnly {
                planner.nodes = try await NodeDrain(api: world.kubeAPI(of: cluster, in: repository)).nodes()
            }
        } catch let failure as Failure where failure.code == "no-api-endpoint" && !options.reboots {
            // There has never been an API server, so there is no Node.
        } catch let error where !options.reboots {
            silence = "the Nodes cannot be read, and may ask for an update: \(CommandFailure.reason(of: error))"
        }
        var plan = try planner.plan()
        plan.unseenNodes = silence
        try await plan.submit(to: deletionGuard(for: plan.doomed, among: launched))
        return plan
    }

    func deletionGuard(for names: [String], among launched: [CloudInventory.Machine]) -> DeletionGuard {
        DeletionGuard(
            of: launched.filter { names.contains($0.name) },
            in: cluster,
            isCloudOnly: options.isCloudOnly,
            command: options.preview(for: cluster.name),
            repository,
            world
        )
    }

    /// Carries out a plan; if an earlier update is not finished, what is left of it is planned again.
    ///
    /// - Throws: ``CommandFailure`` at the first machine that fails or takes too long, and if somebody else is running
    ///   a rolling update. No machine is touched afterwards, and the next run resumes.
    @discardableResult
    package func run(_ plan: RolloutPlan, observer: any RolloutObserver) async throws -> Outcome {
        try await requireSuccessors(in: plan)
        try await refuseWorkersAhead(in: plan)
        // An unfinished update may have to bring the API back, and a reconciliation has asked before it published.
        let isFresh = plan.unfinished == nil && !options.resizes
        try await plan.deletionGuard?.require(awaitingAPI: isFresh, progress: observer.progress)
        let outcome = try await leased(observer) { try await $0.run(plan) }
        guard outcome == .completed, !options.isForced, let rest = try await latecomers(after: plan) else {
            return outcome
        }
        try await requireSuccessors(in: rest)
        return try await leased(observer) { try await $0.run(rest) }
    }

    /// Throws if a plan that leaves out control planes would take workers to a minor release before them.
    private func refuseWorkersAhead(in plan: RolloutPlan) async throws {
        let planned = Set(plan.groups.map(\.name))
        let omitted = cluster.machines.filter { $0.role == .controlPlane && !planned.contains($0.group) }.map(\.name)
        guard !omitted.isEmpty,
            plan.groups.flatMap(\.outdated).contains(where: { $0.role == .node && $0.cost >= .drain })
        else { return }
        let running = try await RunningVersions(of: cluster, in: repository, world: world).apiServers
        let behind = omitted.filter { running[$0]?.contains { $0.minor < cluster.servedVersion.minor } == true }
        guard !behind.isEmpty else { return }
        throw CommandFailure(
            "workers cannot take Kubernetes \(cluster.servedVersion) before \(TrafficCheck.listing(behind))",
            remedy:
                "first run kopslite rolling-update cluster \(cluster.name) --instance-group-roles control-plane --yes"
        )
    }

    /// The plan for workers that were launched with the former release meanwhile; `nil` if there are none.
    private func latecomers(after plan: RolloutPlan) async throws -> RolloutPlan? {
        let drained = plan.groups.flatMap(\.outdated).filter { $0.cost >= .drain }
        guard drained.contains(where: { $0.role == .controlPlane }) else { return nil }
        let board = try await StatusBoard.read(of: cluster.name, in: repository.store)
        let behind = board.reports.filter { $0.kubernetesVersion.map { $0 != "\(cluster.servedVersion)" } == true }.map(
            \.instance
        )
        guard !behind.isEmpty else { return nil }
        let rest = try await RollingUpdate(of: cluster.name, options: options, in: repository, world).plan()
        return rest.groups.flatMap(\.outdated).contains { behind.contains($0.name) } ? rest : nil
    }

    /// Throws unless every machine that a plan replaces can get a successor.
    func requireSuccessors(in plan: RolloutPlan) async throws {
        if let takeover = cluster.takeover, cluster.canReturnToKops {
            throw takeover.refusal(of: "no machine is replaced", in: cluster.name)
        }
        for machine in plan.groups.flatMap(\.outdated) where machine.cost == .replace {
            try cluster.launcher.requireReplaceable(machine.name, of: cluster.name, reason: machine.reason)
        }
        try await published.refuseOutdatedGroups(in: plan)
        try await published.prepareSuccessors(in: plan)
    }

    /// Asks whoever runs the update to stop once the current machines are ready.
    ///
    /// - Returns: Who that is; `nil` if nobody is running it.
    package func pause() async throws -> String? {
        try await RolloutRequests(in: repository).request(.pause, of: cluster.name, now: world.now)
    }

    /// Ends an unfinished update: deleted machines are launched, nodes uncordoned and successors removed.
    ///
    /// - Returns: Who has been asked to do that; `nil` if nobody was running the update, and it has been done.
    package func abort(observer: any RolloutObserver) async throws -> String? {
        if let holder = try await RolloutRequests(in: repository).request(.abort, of: cluster.name, now: world.now) {
            do {
                // The holder may have just died.
                let left = try await RolloutLease.vacant(cluster.name, in: repository, world, note: observer.progress)
                if left == nil || left?.record.isFinished == true { return nil }
            } catch is CommandFailure {
                return holder
            }
        }
        _ = try await leased(observer) { try await $0.abort() }
        return nil
    }

    /// Returns once nobody runs a rolling update of a cluster; throws if somebody keeps doing so.
    package static func refuseOther(
        of name: String,
        in repository: ClusterRepository,
        _ world: any World,
        note: (String) -> Void
    ) async throws {
        try await RolloutLease.vacant(name, in: repository, world, note: note)
    }

    private func leased(
        _ observer: any RolloutObserver,
        _ body: (Rollout) async throws -> Outcome
    ) async throws -> Outcome {
        let lease = try await RolloutLease(of: cluster.name, in: repository, world, note: observer.progress)
        do {
            let marker = try ClusterLayout(clusterName: cluster.name).rolloutMarker()
            if cluster.maintenance != nil { try await repository.store.write([], to: marker, when: .always) }
            let outcome = try await body(Rollout(self, lease: lease, observer: observer))
            if outcome == .paused {
                try await lease.release(because: "it was paused")
            } else if outcome == .completed, !lease.record.isSettled {
                try await lease.release(because: "it has left out some instance groups")
            } else {
                if try await repository.store.read(marker) != nil {
                    try await repository.store.remove(marker, when: .always)
                }
                try await lease.finish()
            }
            return outcome
        } catch {
            let lines = CommandFailure.lines(of: error)
            try? await lease.release(because: "it stopped: \(lines.first ?? "")")
            let command = "kopslite rolling-update cluster \(cluster.name)"
            var advice = ["to resume: \(options.command(for: cluster.name))", "to give up: \(command) --abort --yes"]
            if (error as? RolloutWatch.Timeout)?.isUnanswered == true {
                advice = [
                    advice[0],
                    "to repair the control plane without draining: \(command) --cloudonly --instance-group-roles control-plane",
                ]
            }
            throw CommandFailure(reasons: Array(lines.prefix(1)), details: lines.dropFirst() + advice)
        }
    }
}

extension RollingUpdate {
    /// Why the cloud cannot launch the machines of some groups, by group; empty if it does not say.
    package func launchFailures() async -> [String: String] {
        await forHint { try await published.groups().launchFailures } ?? [:]
    }

    /// Throws if machines are missing because they are looked for in another account.
    package func refuseOtherAccount() async throws {
        guard let cloud = published.cloud as? any SharedAccount else { return }
        try await AccountPin(in: repository).refuseOtherAccount(of: cluster.name) {
            try await cloud.account(for: cluster.name)
        }
    }
}
