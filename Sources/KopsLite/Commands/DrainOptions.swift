// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterOperations
import ClusterState

/// What `delete instance` does before and after it deletes a machine.
struct DrainOptions: ParsableArguments {
    @Flag(help: "Skip the drain, the turn and its live check, and wait for nothing.")
    var cloudonly = false
    @Flag(inversion: .prefixedNo, help: "Keep a machine that cannot be drained.")
    var failOnDrainError = false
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

    func drain(
        _ machine: CloudInventory.Machine,
        of cluster: String,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        guard !cloudonly else { return }
        func complain(_ problem: String?, stops: Bool) throws {
            guard let problem else { return }
            if stops {
                throw CommandFailure(
                    problem,
                    remedy: "it was not deleted; to delete it without a drain, add --cloudonly"
                )
            }
            context.console.note("warning: \(problem); it is deleted all the same")
        }
        let drain: MachineDrain?
        do {
            drain = try await MachineDrain(of: machine, of: cluster, in: repository, context.world)
        } catch let error where !(error is CancellationError) {
            return try complain(
                "\(machine.name) cannot be drained: \(CommandFailure.lines(of: error).joined(separator: "; "))",
                stops: failOnDrainError
            )
        }
        guard let drain else { return }
        if surge {
            try complain(
                await drain.surge(within: patience, progress: context.console.note),
                stops: failOnValidateError
            )
        }
        try complain(
            await drain.empty(
                within: drainTimeout?.duration ?? .seconds(120),
                pausing: postDrainDelay?.duration,
                takesBack: failOnDrainError,
                progress: context.console.note
            ),
            stops: failOnDrainError
        )
    }

    func awaitSuccessor(in name: String, in repository: ClusterRepository, _ context: CommandContext) async throws {
        guard !cloudonly, validateCount > 0 else { return }
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
        guard cluster.facts.launching == .byGroups else { return }
        let report = try await ValidationReport.validating(
            cluster,
            in: repository,
            world: context.world,
            wait: patience,
            count: Int(validateCount),
            note: context.console.note
        )
        guard !report.isValid else { return }
        let message = "\(name) has not become valid again; see kopslite validate cluster \(name)"
        if failOnValidateError { throw CommandFailure(message) }
        context.console.note("warning: \(message)")
    }
}
