// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Machines
import Rollout
import Update

struct UpgradeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Upgrade a cluster.",
        subcommands: [UpgradeClusterCommand.self],
        defaultSubcommand: UpgradeClusterCommand.self
    )
}

struct UpgradeClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Upgrade Kubernetes; without --yes, only show what would change.",
        discussion: """
            Without --to, only the spec changes: to the channel's next release, with the etcd release and the \
            container runtime that it needs, and to patch releases of containerd, runc, the CNI plugins and etcd. \
            From 1.32 on, the control plane first emulates the previous minor release, and the upgrade can be \
            taken back until --finish.
            """
    )

    @OptionGroup var target: ClusterArguments
    @Option(help: "The channel that recommends releases: stable, none, a URL or a file; it replaces spec.channel.")
    var channel: String?
    @Option(help: "The release to declare instead of the channel's, such as 1.37.3.")
    var kubernetesVersion: String?
    @Option(help: "Upgrade step by step to a release such as 1.37 or 1.37.3, rolling out each step.")
    var to: String?
    @Flag(help: "Stop emulating the previous minor release, which rules out a rollback to it.")
    var finish = false
    @Flag(name: [.short, .long], help: "Apply the changes.")
    var yes = false
    @OptionGroup var settingsCheck: SettingsCheckOptions
    @OptionGroup(title: "With --to") var rollout: RolloutArguments

    func validate() throws {
        if to != nil, kubernetesVersion != nil { throw ValidationError("use either --to or --kubernetes-version") }
    }

    func run(in context: CommandContext) async throws {
        let destination = try to.map { try UpgradeTarget($0, of: "--to") }
        let release = try kubernetesVersion.map { try UpgradeTarget($0, of: "--kubernetes-version") }
        let repository = yes ? try target.repository(in: context) : try await target.snapshot(in: context)
        let name = try target.name(in: context)

        var upgrade = try await ClusterUpgrade(
            of: name,
            in: repository,
            channel: channel,
            channels: context.channels,
            world: context.world
        )
        upgrade.skipsSettingsCheck = settingsCheck.skipsCheck
        upgrade.allowsRemovedSettings = settingsCheck.allowRemovedSettings
        guard let destination else { return try await declare(release, of: name, with: upgrade, context.console) }
        let walk = try await upgrade.walk(to: destination, finishing: finish)
        try await take(walk, context.console) { try await reconcile($0, in: repository, context) }
    }

    /// Publishes the specs, and returns when every machine runs them.
    private func reconcile(
        _ cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        let console = context.console
        let request = UpdateRequest(repository: repository, cluster: cluster).with(settingsCheck.apply)
        let lease = try ClusterLease(of: cluster.name, in: repository, context.world, note: console.note)
        let reconciliation = try await lease.replanning {
            let planned = try await Reconciliation(request, options: rollout.options, in: context.world)
            try await planned.update(under: lease) { console.line($0) }
            return planned
        }
        let observer = rollout.observer(of: cluster.name, in: context)
        guard try await reconciliation.roll(observer: observer, progress: { console.line($0) }) == .completed else {
            throw CommandFailure("the rolling update was paused or aborted", remedy: "run this command again to go on")
        }
    }

    private func declare(
        _ release: UpgradeTarget?,
        of name: String,
        with upgrade: ClusterUpgrade,
        _ console: Console
    ) async throws {
        let proposal = try await upgrade.proposal(for: release, finishing: finish)
        for line in proposal.notes + (proposal.changes.isEmpty ? proposal.advice : []) { console.note(line) }
        guard !proposal.changes.isEmpty else {
            if yes { try await upgrade.finishDeclaration(of: name) }
            if proposal.unavailable.isEmpty, !proposal.unavailablePatches.isEmpty {
                let patches = proposal.unavailablePatches.joined(separator: " or ")
                return console.note("\nCannot upgrade until the files of \(patches) can be had")
            }
            guard !proposal.unavailable.isEmpty else { return console.note("\nNo upgrade required") }
            let releases = proposal.unavailable.joined(separator: " or ")
            return console.note("\nCannot upgrade until the file repository has the files of Kubernetes \(releases)")
        }
        let rows = proposal.changes.map { [$0.item, $0.property, $0.old, $0.new] }
        console.output(Table(["ITEM", "PROPERTY", "OLD", "NEW"], rows: rows).text)
        paragraph(proposal.advice, console)
        guard yes else { return paragraph([Self.unconfirmed], console) }
        try await upgrade.declare(proposal)
        console.line("\nUpdates applied to configuration.")
        console.line("You can now apply these changes, using `kopslite update cluster \(name)`")
        if settingsCheck.skipsCheck || settingsCheck.allowRemovedSettings { console.line("Give it the same override.") }
    }

    private func take(
        _ walk: UpgradeWalk,
        _ console: Console,
        reconcile: (ResolvedCluster) async throws -> Void
    ) async throws {
        for line in walk.notes { console.note(line) }
        for line in walk.warnings { console.note("warning: \(line)") }
        if walk.steps.isEmpty {
            console.note("No upgrade required")
            if !yes { console.note("With --yes, the spec gets the published versions, and the cluster is reconciled.") }
        } else {
            let rows = walk.steps.enumerated().map { ["\($0 + 1)", $1.summary, $1.cost, $1.wayBack] }
            console.output(Table(["STEP", "CHANGE", "MACHINES", "WAY BACK"], rows: rows, isSorted: false).text)
        }
        if yes {
            try await walk.run(progress: { console.line("\n\($0)") }, reconcile: reconcile)
            console.line("\nEvery machine has taken every step.")
            for line in try await walk.lateWarnings() { console.note("warning: \(line)") }
        }
        paragraph(walk.advice, console)
        if !yes, !walk.steps.isEmpty { paragraph([Self.unconfirmed], console) }
    }

    private static let unconfirmed = "Must specify --yes to perform upgrade"

    private func paragraph(_ lines: [String], _ console: Console) {
        if !lines.isEmpty { for line in [""] + lines { console.line(line) } }
    }
}
