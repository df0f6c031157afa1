// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Keys
import Machines
import Rollout

struct RollingUpdateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rolling-update",
        abstract: "Bring a cluster's machines up to date.",
        subcommands: [RollingUpdateClusterCommand.self],
        defaultSubcommand: RollingUpdateClusterCommand.self
    )
}

struct RollingUpdateClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Roll out the last update to the machines; without --yes, only show the steps.",
        discussion: """
            Control planes come first, one at a time. A machine is drained or replaced only if the change needs it. \
            The update stops at the first machine that fails; running the command again, anywhere, resumes it.
            """
    )

    @OptionGroup var target: ClusterArguments
    @OptionGroup var api: APIOptions
    @Flag(name: [.short, .long], help: "Update the machines.")
    var yes = false
    @OptionGroup var selection: GroupOptions
    @Flag(help: "Replace machines even if they are up to date.")
    var force = false
    @Flag(help: "Also drain and reboot the machines that need a reboot.")
    var reboot = false
    @Flag(help: "Skip the Kubernetes API: drain nothing, and wait only for machines' reports.")
    var cloudonly = false
    @OptionGroup var rollout: RolloutArguments
    @Flag(help: "Stop the running update, wherever it runs, once its current machines are ready.")
    var pause = false
    @Flag(help: "With --yes: end an unfinished update, and leave the remaining machines as they are.")
    var abort = false

    func validate() throws {
        if reboot, cloudonly { throw ValidationError("--reboot needs the Kubernetes API, so leave out --cloudonly") }
        if pause, abort { throw ValidationError("--pause and --abort exclude each other") }
        // An unset variable in a script would otherwise choose every machine.

        if abort, !yes { throw ValidationError("--abort requires --yes") }
    }

    func run(in context: CommandContext) async throws {
        let context = try api.applied(to: context)
        let name = try target.name(in: context)
        let chosen = try options()
        let repository = yes || pause ? try target.repository(in: context) : try await target.snapshot(in: context)
        let update = try await RollingUpdate(of: name, options: chosen, in: repository, context.world)
        let (console, observer) = (context.console, rollout.observer(of: name, in: context))
        if pause {
            let holder = try await update.pause()
            return console.line(
                holder.map { "\($0) will pause once the current machines are ready." }
                    ?? "Nobody is running the rolling update."
            )
        }
        if abort {
            let holder = try await update.abort(observer: observer)
            return console.line(
                holder.map { "\($0) will abort once the current machines are ready." } ?? "Rolling update aborted."
            )
        }
        guard try selection.roles.isEmpty || !options().roles.isEmpty else {
            console.note("warning: rolling updates are only for control planes and nodes")
            return console.line("No rolling-update required.")
        }
        guard !update.cluster.isParked else {
            console.note(update.cluster.parkingNote)
            return console.line("No rolling-update required.")
        }
        var plan = try await update.plan()
        try plan.outdatedAgents.refuse()
        if !cloudonly, plan.unseenNodes == nil {
            try await plan.findImmovablePods(of: update.cluster, in: repository, context.world)
        }
        let short = plan.groups.filter { $0.machines.count < $0.spec.spec.minSize ?? 0 }
        if !short.isEmpty { try await update.refuseOtherAccount() }
        console.output(plan.table)
        console.line()
        let failures = short.isEmpty ? [:] : await update.launchFailures()
        for group in short {
            console.note(
                "warning: \(group.name) lacks machines; \(failures[group.name] ?? "see kopslite validate cluster \(name)")"
            )
        }
        for line in plan.warnings { console.note("warning: \(line)") }
        if let reason = plan.unseenNodes {
            guard !plan.isEmpty else { throw CommandFailure(reason, remedy: "try again, or do without: --cloudonly") }
            console.note("warning: \(reason)")
        }
        func renewPods() async throws -> Bool {
            guard !cloudonly, selection.groups.isEmpty, selection.roles.isEmpty else { return false }
            return try await context.renewPods(of: update.cluster, in: repository, isConfirmed: yes)
        }
        guard !plan.isEmpty else {
            guard try await renewPods() else { return console.line("No rolling-update required.") }
            return console.line(yes ? "No pod has an old key." : "Must specify --yes to rolling-update.")
        }
        console.line(plan.text)
        console.line()
        guard yes else { return console.line("Must specify --yes to rolling-update.") }
        let outcome = try await update.run(plan, observer: observer)
        if outcome == .completed { _ = try await renewPods() }
        console.line(try outcome.text(for: name, options: options()))
    }

    private func options() throws -> RolloutOptions {
        var options = rollout.options
        options.groups = selection.groups.items
        options.roles = try SpecRole.all(named: selection.roles.items).filter { !$0.isBastion }.map(\.role)
        (options.isForced, options.isCloudOnly) = (force, cloudonly)
        options.reboots = reboot
        return options
    }
}

extension CommandContext {
    /// Called as kops, a rolling update leaves no pod with a key that is being rotated; returns whether there was one.
    @discardableResult
    func renewPods(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        isConfirmed: Bool
    ) async throws -> Bool {
        let renewal = PodRenewal(of: cluster, in: repository, world)
        let pods = dialect == .kops ? try await renewal.pods() : []
        guard !pods.isEmpty else { return false }
        console.line("Will restart the pods that have an old key, which are \(pods.count).")
        if isConfirmed { try await renewal.restart(pods) { console.line($0) } }
        return true
    }
}
