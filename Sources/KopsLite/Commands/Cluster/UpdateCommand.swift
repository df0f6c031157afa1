// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import Rollout
import Update

struct UpdateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "update",
        abstract: "Update a cluster.",
        subcommands: [UpdateClusterCommand.self],
        defaultSubcommand: UpdateClusterCommand.self
    )
}

struct UpdateClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Update a cluster to match its spec; without --yes, only show what would change."
    )

    @OptionGroup var target: ClusterArguments
    @OptionGroup var api: APIOptions
    @Flag(name: [.short, .long], help: "Apply the changes.")
    var yes = false
    @Option(name: [.short, .long], help: "Without --yes: print the plan as json or yaml.")
    var output: OutputFormat = .table
    @Flag(help: "Without --yes: exit with 2 if the plan has changes, and with 0 if it has none.")
    var detailedExitcode = false
    @OptionGroup var approval: PlanOption
    @OptionGroup var scope: UpdateTargetOptions
    @OptionGroup var rollback: RollbackOption
    @OptionGroup var settingsCheck: SettingsCheckOptions
    @OptionGroup var urgency: UrgencyOption
    @OptionGroup var deletion: CloudOnlyOption
    @Option(help: "With --yes: how long to wait for every machine to apply the changes, such as 5m.")
    var wait: DurationArgument?
    @OptionGroup var digests: DigestOption
    @OptionGroup var kubeconfig: KubeconfigOptions
    @Flag(inversion: .prefixedNo, help: "With --yes: add the cluster to the kubeconfig, also without a user.")
    var createKubeConfig: Bool?
    @OptionGroup var selection: GroupOptions
    @Option(help: "With --yes: first declare the public key for SSH logins in this file.")
    var sshPublicKey: String?

    func validate() throws {
        try approval.check(isConfirmed: yes)
        if yes, let option = detailedExitcode ? "--detailed-exitcode" : output == .table ? nil : "-o" {
            throw ValidationError("\(option) is for a plan, and not valid with --yes")
        }
        if wait != nil, !yes { throw ValidationError("--wait requires --yes") }
    }

    func run(in context: CommandContext) async throws {
        let context = try api.applied(to: context)
        let repository = try target.repository(in: context)
        let name = try target.name(in: context)
        // A template creates nothing yet, so kops writes it unasked.
        let yes = yes || context.dialect == .kops && scope.cloudTarget != nil && output == .table && !detailedExitcode
        scope.warn(on: context.console)
        if let sshPublicKey {
            try await declareKey(in: sshPublicKey, of: name, in: repository, isConfirmed: yes, context)
        }
        let isAskedFor = kubeconfig.hasUser || kubeconfig.isInternal
        let isWritten = isAskedFor || createKubeConfig ?? (context.dialect == .kops && !scope.leavesMachines)
        var export = isWritten ? try kubeconfig.export(in: context) : nil
        export?.precedesResources = scope.cloudTarget != nil
        if kubeconfig.kubeconfig != nil, !isWritten {
            context.console.note("warning: --kubeconfig has no effect without --admin, --user or --create-kube-config")
        }
        guard yes else {
            return try await preview(request(for: name, in: repository.snapshot(of: name), context), context)
        }
        try await ToolboxStore.Refresh.applyToOwnMachine(in: context)
        let request = try await context.planning(for: name, in: repository, isUrgent: urgency.urgent) { lease in
            let request = try await self.request(for: name, in: repository, context).with {
                $0.keepsDefaults = !self.yes
            }
            if !self.yes { try await refuseChangesInPlace(by: request, context) }
            try await context.update(request, under: lease)
            return request
        }
        // With another target, no machine is launched that could be waited for.
        if isAskedFor, scope.target == .direct {
            try await export?.runWhenPossible(for: request.cluster, in: repository, context)
        } else {
            try await export?.runIfPossible(for: request.cluster, in: repository, context)
        }
        guard let wait else { return }
        let head = try await FollowProgress.wait(
            for: request.cluster,
            in: repository,
            within: wait.duration,
            context.world
        ) {
            context.console.note($0)
        }
        if let head { context.console.line("Every machine has applied generation \(head).") }
    }

    private func request(
        for name: String,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> UpdateRequest {
        let cluster = try await ClusterResolver(in: repository).resolvedToUpdate(name)
        var options = UpdateOptions()
        options.leavesMachines = scope.leavesMachines
        options.cloudTarget = scope.cloudTarget
        options.expectedPlan = approval.expectPlan
        rollback.apply(to: &options)
        settingsCheck.apply(to: &options)
        options.isUrgent = urgency.urgent
        options.isCloudOnly = deletion.cloudonly
        options.reliesOnTerminationHandler = context.dialect == .kops
        digests.apply(to: &options)
        let whole = UpdateRequest(repository: repository, cluster: cluster, options: options)
        let chosen = try selection.select(from: cluster)
        let isWhole = chosen.count == cluster.groups.count + cluster.bastions.count
        return try await isWhole ? context.withFoundSettings(whole) : whole.limited(to: chosen)
    }

    /// The generation that goes with a template reaches running machines at once, which no script for kops expects.
    private func refuseChangesInPlace(by request: UpdateRequest, _ context: CommandContext) async throws {
        let machines = try await UpdatePlanner(request, in: context.world).plan().cost().groups.flatMap(\.machines)
        guard let machine = machines.first(where: { $0.cost > .nothing && $0.cost < .drain && !$0.isOfAgents }) else {
            return
        }
        throw CommandFailure(
            "running machines such as \(machine.name) would apply this change without waiting for the template",
            remedy: "add --yes to allow that"
        )
    }

    private func declareKey(
        in file: String,
        of name: String,
        in repository: ClusterRepository,
        isConfirmed: Bool,
        _ context: CommandContext
    ) async throws {
        let key = try context.sshCredential(in: file, of: name)
        guard try await !repository.sshCredentials(of: name).contains(where: { $0.fingerprint == key.fingerprint })
        else { return }
        let declaration = Declaration(clusterName: name, objects: [.sshCredential(key)])
        try await declaration.check(in: repository)
        guard isConfirmed, approval.expectPlan == nil else {
            return context.console.note(
                "warning: the plan lacks the key; declare it with kopslite create sshpublickey \(name) -i \(file)"
            )
        }
        let request = UpdateRequest(
            repository: repository,
            cluster: try await ClusterResolver(in: repository).resolvedToUpdate(name)
        )
        if !urgency.urgent { try await UpdatePlanner(request, in: context.world).refuseOutdatedAgents() }
        _ = try await declaration.create(in: repository.store, now: context.world.now)
    }

    /// kops shows a plan without `--target` also for a cluster that a template manages.
    private func shownPlan(
        of request: UpdateRequest,
        _ context: CommandContext
    ) async throws -> (plan: UpdatePlan, isApplicable: Bool) {
        do {
            return (try await context.update(request, under: nil), true)
        } catch let failure as Failure where context.dialect == .kops && scope.target == .direct {
            guard try await UpdatePlanner(request, in: context.world).isLeftToTemplate() else { throw failure }
            context.console.note(
                "warning: \(failure.message), so this plan leaves them out; to apply it, add that --target"
            )
            return (try await context.update(request.with { $0.leavesMachines = true }, under: nil), false)
        }
    }

    private func preview(_ request: UpdateRequest, _ context: CommandContext) async throws {
        var report = context
        // Warnings still reach standard error.
        if output != .table { report.console.rawOutput = { _ in } }
        let (plan, isApplicable) = try await shownPlan(of: request, report)
        if output != .table { try ObjectPrinter(console: context.console).documents([plan.document], format: output) }
        guard !plan.isEmpty else { return }
        let arguments = context.arguments.filter { !$0.hasPrefix("--detailed-exitcode") }
        if isApplicable { report.console.line(PlanOption.advice(for: plan, arguments: arguments)) }
        if detailedExitcode { throw CommandFailure(reasons: [], exitCode: 2) }
    }
}
