// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Operations

struct UpdateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "update",
        abstract: "Update a cluster.",
        subcommands: [UpdateClusterCommand.self]
    )
}

struct UpdateClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Update a cluster to match its spec; without --yes, only show what would change."
    )

    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(name: [.short, .long], help: "Apply the changes.")
    var yes = false
    @OptionGroup var approval: PlanOption
    @OptionGroup var scope: UpdateTargetOptions
    @OptionGroup var rollback: RollbackOption
    @Option(help: "With --yes: how long to wait for every machine to apply the changes, such as 5m.")
    var wait: DurationArgument?
    @OptionGroup var digests: DigestOption
    @OptionGroup var kubeconfig: KubeconfigOptions

    func validate() throws {
        try approval.check(isConfirmed: yes)
        if wait != nil, !yes { throw ValidationError("--wait requires --yes") }
        if kubeconfig.hasUser, scope.target != .direct {
            throw ValidationError(
                "\(kubeconfig.admin ? "--admin" : "--user") requires --target direct; export a kubeconfig once the machines run"
            )
        }
    }

    func run(in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let name = try nameOption.resolve(clusterName, in: context)
        // Moving a keyring is a write, and no plan can have been approved before it.
        if yes, approval.expectPlan == nil {
            for line in try await repository.adoptOlderKeyring(of: name, in: context.world) {
                context.console.note(line)
            }
        }
        let cluster = try await repository.resolved(name)
        var request = UpdateRequest(repository: repository, cluster: cluster)
        request.leavesMachines = scope.leavesMachines
        request.awsTarget = scope.awsTarget
        request.expectedPlan = approval.expectPlan
        rollback.apply(to: &request)
        digests.apply(to: &request)
        let export = kubeconfig.hasUser ? try kubeconfig.export(in: context) : nil
        let plan = try await context.update(request, isConfirmed: yes)
        if !yes, !plan.isEmpty { context.console.line(PlanOption.advice(for: plan, arguments: context.arguments)) }
        if yes { try await export?.runWhenPossible(for: cluster, in: repository, context) }
        guard let wait else { return }
        let head = try await FollowProgress.wait(for: cluster, in: repository, within: wait.duration, context.world) {
            context.console.note($0)
        }
        if let head { context.console.line("Every machine has applied generation \(head).") }
    }
}
