// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
package import ClusterState
import Machines
package import Rollout
import StateStore
import Validation

/// An update followed by a rolling update, so that workers never run ahead of the control plane.
package struct Reconciliation {
    /// The changes to the store and the cloud.
    package let changes: UpdatePlan
    /// What they cost the machines.
    package let rollout: RolloutPlan
    package private(set) var options: RolloutOptions

    /// Plans, without changing anything; throws if the request expects another plan.
    package init(_ request: UpdateRequest, options: RolloutOptions = RolloutOptions(), in world: any World) async throws
    {
        self.options = options
        self.options.isCloudOnly = request.options.isCloudOnly || options.isCloudOnly
        self.options.resizes = true
        let first = request.with { [isCloudOnly = self.options.isCloudOnly] in
            $0.defersWorkers = request.cluster.launching.namesMachines && !request.cluster.isParked
            // The digest covers the rolling update, which is planned last.
            $0.expectedPlan = nil
            $0.isCloudOnly = isCloudOnly
        }
        var planned = try await UpdatePlanner(first, in: world).plan()
        var rollout = try await planned.cost(options: self.options)
        let doomed = Set(rollout.doomed)
        let rule = DeletionGuard(
            of: planned.launched.filter { doomed.contains($0.name) },
            in: request.cluster,
            isCloudOnly: self.options.isCloudOnly,
            command: self.options.preview(for: request.cluster.name),
            request.repository,
            world
        )
        try await rollout.submit(to: rule)
        if !self.options.isCloudOnly {
            try await rollout.findImmovablePods(of: request.cluster, in: request.repository, world)
        }
        self.rollout = rollout
        planned.rollout = rollout
        changes = planned
        if let expected = request.options.expectedPlan { try planned.require(digest: expected) }
    }

    /// Whether the cluster and its machines already match the specs.
    package var isEmpty: Bool { changes.isEmpty && rollout.isEmpty }

    /// Applies the changes to the store and the cloud.
    package func update(under lease: ClusterLease, progress: @escaping @Sendable (String) -> Void) async throws {
        let request = changes.request
        let world = changes.context.world
        try await RollingUpdate.refuseOther(of: request.cluster.name, in: request.repository, world, note: progress)
        try await rollout.deletionGuard?.require(awaitingAPI: rollout.unfinished == nil, progress: progress)
        var applier = UpdateApplier(of: changes, progress: progress)
        // The rolling update rings once it has held back the machines that it takes in its own order.
        applier.ringsDoorbell = rollout.isEmpty || options.isCloudOnly
        if !changes.isEmpty { try await applier.apply(under: lease) }
    }

    /// Updates the machines after that, and waits until the cluster is valid.
    ///
    /// - Throws: ``CommandFailure`` as ``RollingUpdate/run(_:observer:)`` does, and if the cluster does not become valid.
    @discardableResult
    package func roll(
        observer: any RolloutObserver,
        progress: @escaping @Sendable (String) -> Void
    ) async throws -> RollingUpdate.Outcome {
        let (name, repository, world) = (
            changes.request.cluster.name, changes.request.repository, changes.context.world
        )
        // Nothing could be drained or validated.
        guard !changes.request.cluster.isParked else { return .completed }
        let rolling = try await RollingUpdate(of: name, options: options, in: repository, world)
        let outcome = try await rolling.run(rolling.plan(), observer: observer)
        guard outcome == .completed, !options.isCloudOnly else { return outcome }
        let report = try await ValidationReport.validating(
            repository.withHosts(rolling.cluster),
            in: repository,
            world: world,
            wait: options.validationTimeout,
            judgesPaths: false,
            note: progress
        )
        guard report.isValid else {
            let report = await RevertAdvice(for: name, in: repository, world).checked(report)
            throw CommandFailure(
                reasons: ["the machines of \(name) are up to date, but the cluster is not valid"],
                details: report.problems.map { "\($0.name): \($0.message)" }
            )
        }
        return outcome
    }
}
