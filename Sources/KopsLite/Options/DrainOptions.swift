// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Machines
import Rollout
import Validation

/// What `delete instance` does before and after it deletes a machine.
struct DrainOptions: ParsableArguments {
    @Flag(help: "Skip the drain and the turn, wait for nothing, and go on even if the API does not answer.")
    var cloudonly = false
    @Flag(inversion: .prefixedNo, help: "Keep a machine that cannot be drained.")
    var failOnDrainError = true
    @Option(help: "How long pods may take to leave; defaults to 2m.")
    var drainTimeout: DurationArgument?
    @Option(help: "How long to wait after the drain.")
    var postDrainDelay: DurationArgument?
    @Flag(inversion: .prefixedNo, help: "Where a group launches successors, wait for that of a worker first.")
    var surge = false
    @Option(help: "Where a group launches successors, wait until the cluster is valid so many times in a row.")
    var validateCount: UInt16 = 0
    @Option(help: "How long to wait for a successor; defaults to 15m.")
    var validationTimeout: DurationArgument?
    @Flag(inversion: .prefixedNo, help: "Fail if a successor does not become ready.")
    var failOnValidateError = true

    private var patience: Duration { validationTimeout?.duration ?? RolloutOptions().validationTimeout }

    /// Takes a machine out of service; throws if it has to stay.
    func drain(
        _ machine: CloudInventory.Machine,
        of cluster: ResolvedCluster,
        guardedBy rule: DeletionGuard,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        let (world, note) = (context.world, context.console.note)
        guard !cloudonly, let retirement = InstanceRetirement(of: machine, in: cluster, repository, world) else {
            return
        }
        try await DeletionTurn.take(for: machine, of: cluster, in: repository, world, note: note)
        if surge, let problem = try await retirement.surge(within: patience, progress: note) {
            if failOnValidateError {
                throw CommandFailure(
                    problem,
                    remedy: "it was not deleted; see kopslite validate cluster \(cluster.name), or add --no-surge"
                )
            }
            note("warning: \(problem); it is drained all the same")
        }
        let limit = drainTimeout?.duration ?? .seconds(120)
        try await rule.drain([machine.name], within: limit, isOptional: !failOnDrainError, progress: note)
        if let postDrainDelay { try await world.clock.sleep(for: postDrainDelay.duration) }
        await retirement.handOverNode(progress: note)
        try await DeletionTurn.take(for: machine, of: cluster, in: repository, world, note: note)
    }

    func awaitSuccessor(in name: String, in repository: ClusterRepository, _ context: CommandContext) async throws {
        guard !cloudonly, validateCount > 0 else { return }
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
        guard cluster.launching.launchesSuccessors else { return }
        let report = try await ValidationReport.validating(
            cluster,
            in: repository,
            world: context.world,
            wait: patience,
            count: Int(validateCount),
            judgesPaths: false,
            note: context.console.note
        )
        guard !report.isValid else { return }
        let message = "\(name) has not become valid again; see kopslite validate cluster \(name)"
        if failOnValidateError { throw CommandFailure(message) }
        context.console.note("warning: \(message)")
    }
}
