// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Rollout
import Update

struct ReconcileCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reconcile",
        abstract: "Update a cluster and then its machines.",
        subcommands: [ReconcileClusterCommand.self],
        defaultSubcommand: ReconcileClusterCommand.self
    )
}

struct ReconcileClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Make a cluster and its machines match its spec; without --yes, only show the steps.",
        discussion: """
            Publishes the spec, updates the control plane one machine at a time, then adds and updates workers, \
            drains and deletes those that are no longer declared, and validates the cluster.
            """
    )

    @OptionGroup var target: ClusterArguments
    @OptionGroup var api: APIOptions
    @Flag(name: [.short, .long], help: "Apply the changes.")
    var yes = false
    @OptionGroup var approval: PlanOption
    @OptionGroup var rollout: RolloutArguments
    @Flag(
        help: "Do without the Kubernetes API: drain nothing, and delete machines even if it does not answer."
    )
    var cloudonly = false
    @OptionGroup var rollback: RollbackOption
    @OptionGroup var settingsCheck: SettingsCheckOptions
    @OptionGroup var digests: DigestOption

    func validate() throws { try approval.check(isConfirmed: yes) }

    func run(in context: CommandContext) async throws {
        let context = try api.applied(to: context)
        let repository = yes ? try target.repository(in: context) : try await target.snapshot(in: context)
        let name = try target.name(in: context)
        var update = UpdateOptions()
        update.expectedPlan = approval.expectPlan
        update.isPreview = !yes
        update.reliesOnTerminationHandler = context.dialect == .kops
        rollback.apply(to: &update)
        settingsCheck.apply(to: &update)
        digests.apply(to: &update)
        var options = rollout.options
        options.isCloudOnly = cloudonly
        let console = context.console
        let reconciliation = try await context.planning(for: name, in: repository, isConfirmed: yes) { lease in
            let cluster = try await ClusterResolver(in: repository).resolvedToUpdate(name)
            let request = try await context.withFoundSettings(
                UpdateRequest(repository: repository, cluster: cluster, options: update)
            )
            let reconciliation = try await context.reviewed(request, changes: \Reconciliation.changes) {
                try await Reconciliation(request, options: options, in: context.world)
            }
            await context.shareKeyringIfDue(of: name, in: repository, isConfirmed: yes)
            show(reconciliation, context)
            if let lease { try await reconciliation.update(under: lease) { console.line($0) } }
            return reconciliation
        }
        guard yes else { return }
        let outcome = try await reconciliation.roll(observer: rollout.observer(of: name, in: context)) {
            console.line($0)
        }
        if outcome == .completed, !cloudonly {
            try await context.renewPods(of: reconciliation.changes.request.cluster, in: repository, isConfirmed: true)
        }
        console.line(
            outcome == .completed
                ? "Your cluster \(name) is up to date\(cloudonly ? "" : " and ready")"
                : outcome.text(for: name, options: reconciliation.options)
        )
    }

    private func show(_ reconciliation: Reconciliation, _ context: CommandContext) {
        let (console, changes) = (context.console, reconciliation.changes)
        console.line(context.plans.text(of: changes))
        // Even without changes, --yes promises a valid cluster.
        guard yes || !reconciliation.isEmpty else { return }
        if !reconciliation.rollout.isEmpty { console.line("\n" + reconciliation.rollout.text) }
        console.line()
        context.plans.summarize(changes, reconciliation.rollout, of: changes.request.cluster)
        guard !yes else { return }
        console.line("Must specify --yes to apply changes")
        console.line(PlanOption.advice(for: changes, arguments: context.arguments))
    }
}
