// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
public import ClusterState
import StateStore

/// An update followed by a rolling update, so that workers never run ahead of the control plane.
public struct Reconciliation {
    /// The changes to the store and the cloud.
    public let changes: UpdatePlan
    /// What they cost the machines.
    public let rollout: RolloutPlan
    private let update: ClusterUpdate
    package private(set) var options: RolloutOptions

    /// Plans, without changing anything; throws if the request expects another plan.
    public init(_ request: UpdateRequest, options: RolloutOptions = RolloutOptions(), in world: any World) async throws
    {
        var request = request
        request.defersWorkers = request.cluster.launcher.namesMachines && !request.cluster.isParked
        // The digest covers the rolling update, which is planned last.
        let expected = request.expectedPlan
        request.expectedPlan = nil
        request.isCloudOnly = request.isCloudOnly || options.isCloudOnly
        self.options = options
        self.options.isCloudOnly = request.isCloudOnly
        self.options.resizes = true
        update = try ClusterUpdate(request, in: world)
        var planned = try await update.plan()
        var rollout = try await update.rollout(after: planned, options: self.options)
        let doomed = Set(rollout.doomed)
        let rule = DeletionGuard(
            of: planned.launched.filter { doomed.contains($0.name) },
            in: update.cluster,
            isCloudOnly: request.isCloudOnly,
            command: self.options.preview(for: update.cluster.name),
            update.repository,
            world
        )
        try await rollout.submit(to: rule)
        self.rollout = rollout
        planned.rollout = rollout
        changes = planned
        if let expected { try planned.require(digest: expected) }
    }

    /// Whether the cluster and its machines already match the specs.
    public var isEmpty: Bool { changes.isEmpty && rollout.isEmpty }

    /// Applies the changes, updates the machines, and waits until the cluster is valid.
    ///
    /// - Throws: ``CommandFailure`` as ``RollingUpdate/run(_:observer:)`` does, and if the cluster does not become valid.
    @discardableResult
    public func apply(
        observer: any RolloutObserver,
        progress: @escaping @Sendable (String) -> Void
    ) async throws -> RollingUpdate.Outcome {
        let (name, repository, world) = (update.cluster.name, update.repository, update.world)
        try await RollingUpdate.refuseOther(of: name, in: repository, world, note: progress)
        try await rollout.deletionGuard?.require(awaitingAPI: rollout.unfinished == nil, progress: progress)
        var update = update
        // The rolling update rings once it has held back the machines that it takes in its own order.
        update.ringsDoorbell = rollout.isEmpty || options.isCloudOnly
        if !changes.isEmpty { try await update.apply(changes, progress: progress) }
        // Nothing could be drained or validated.
        guard !update.cluster.isParked else { return .completed }
        let rolling = try await RollingUpdate(of: name, options: options, in: repository, world)
        let outcome = try await rolling.run(rolling.plan(), observer: observer)
        guard outcome == .completed, !options.isCloudOnly else { return outcome }
        let report = try await ValidationReport.validating(
            repository.withHosts(rolling.cluster),
            in: repository,
            world: world,
            wait: options.validationTimeout,
            note: progress
        )
        guard report.isValid else {
            throw CommandFailure(
                reasons: ["the machines of \(name) are up to date, but the cluster is not valid"],
                details: report.problems.map { "\($0.name): \($0.message)" }
            )
        }
        return outcome
    }
}

extension ClusterUpdate {
    /// What a plan will cost the machines once it is applied.
    public func rollout(after plan: UpdatePlan, options: RolloutOptions = RolloutOptions()) async throws -> RolloutPlan
    {
        var target = try RolloutTarget(
            cluster: cluster.preferring(plan.launched.map(\.name)),
            generation: plan.standing.place.number + (plan.changes.publishes ? 1 : 0),
            objects: plan.desired.objects,
            machines: plan.desired.cloud.machines
        )
        target.isUrgent = plan.changes.publishes ? request.isUrgent : plan.standing.generation?.manifest.urgency != nil
        target.groupDigests = try await cluster.launcher.digests(ofGroupsIn: plan.desired.cloud, in: cloud)
        let launched = plan.launched.filter { !plan.removal.retired.contains($0.name) }
        var planner = try await RolloutPlanner(target: target, options: options, launched: launched, in: repository)
        try await planner.findWarmed(in: cloud)
        return try planner.plan()
    }
}
