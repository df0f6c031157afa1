// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterState
import Foundation
import StateStore
import Update

struct RecoverCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Bring a cluster back from a file or a second store.",
        subcommands: [RecoverClusterCommand.self]
    )
}

struct RecoverClusterCommand: PlanningCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Recover a cluster into a state store that does not have it; without --yes, only show the plan.",
        discussion: """
            It needs the cluster's keyring or its recovery keyring. If the cluster's control planes or volumes still \
            exist, only the store is written, which needs the URL that it had. Otherwise the cluster is built anew, and \
            etcd starts from the backup.
            """
    )

    @OptionGroup var target: ClusterArguments
    @Option(help: "A file from etcd export, or the URL that was the backupStore of etcd main.")
    var from: String
    @Option(help: "The backup in the second store; defaults to the newest one that is not damaged.")
    var backup: String?
    @Option(help: "The copy of the specs and keys in the second store; defaults to the newest one.")
    var specs: String?
    @Flag(help: "Go on although the plan names differences, such as changes that are undone or a distrusted key.")
    var acceptDifferences = false
    @Option(help: "How long running control planes may take to offer newer specs and keys; defaults to 150s.")
    var wait: DurationArgument?
    @Flag(help: "Remove backupStore from the spec, as you should when the original cluster still runs.")
    var withoutBackupStore = false
    @OptionGroup var scope: TargetOption
    @OptionGroup var digests: DigestOption
    @OptionGroup var detail: DetailOption
    @Flag(name: [.short, .long], help: "Recover the cluster.")
    var yes = false

    func validate() throws {
        if backup != nil, !from.contains("://") { throw ValidationError("--backup requires a second store in --from") }
        if specs != nil, !from.contains("://") { throw ValidationError("--specs requires a second store in --from") }
    }

    func run(in context: CommandContext) async throws {
        let name = try target.name(in: context)
        let repository = try target.repository(in: context)
        try target.state.createDirectory(in: context)
        let console = context.console
        var recovery = ClusterRecovery(of: name, in: repository, context.world)
        recovery.copyTimeout = wait?.duration ?? recovery.copyTimeout
        recovery.dropsBackupStores = withoutBackupStore
        recovery.specs = specs
        let plan = try await recovery.plan(from: InputFile.expanded(from), backup: backup, note: console.note)
        for line in plan.summary(in: repository.store.url, now: context.world.now) + [""] { console.line(line) }
        if yes { try plan.refuseDifferences(unless: acceptDifferences) }
        if try await repository.keyringPlace(of: name).existingWithoutCluster().isRecovering {
            console.line(
                "With the recovery keyring, machines stop trusting the signing key of the keyring that is lost.\n"
            )
        }
        guard plan.newerKeysets.isEmpty else { return try await stopBeforeUpdate(recovery, plan, of: name, console) }
        var options = UpdateOptions()
        options.leavesMachines = scope.leavesMachines
        digests.apply(to: &options)
        let rehearsed = try await UpdateRequest(recovering: name, in: plan.rehearsal, options: options)
            .with { $0.rehearsed = CommandContext.commandLine(context.arguments) }
        guard yes else {
            try await context.update(rehearsed, under: nil)
            let flags = plan.differences.isEmpty ? "--yes" : "--yes --accept-differences"
            return console.line("Nothing was written; to recover the cluster, add \(flags)")
        }
        // Whatever would stop the update stops the recovery before it has written anything.
        let review = AccountReview(of: rehearsed, in: context.world)
        let changes = try await review.explaining { try await UpdatePlanner(rehearsed, in: context.world).plan() }
        _ = try await review.warnings(before: changes)
        try await recovery.apply(plan, progress: console.line)
        do {
            try await context.planning(for: name, in: repository) { lease in
                let real = try await UpdateRequest(
                    recovering: name,
                    expecting: plan.objects,
                    in: repository,
                    options: options
                )
                try await context.update(real, under: lease)
            }
        } catch let mismatch as RecoveredObjects.Mismatch {
            throw try await recovery.withdraw(after: mismatch)
        } catch let error where !(error is CancellationError) {
            throw CommandFailure(
                reasons: CommandFailure.lines(of: error),
                details: [
                    "the store is recovered; run this command again, or if it has published a generation:"
                        + " kopslite update cluster \(name) --yes"
                ]
            )
        }
        if let keyring = target.state.keyring {
            console.line(" * give these commands the keyring too: export KOPSLITE_KEYRING=\(keyring.shellQuoted)")
        }
        if !plan.restores, plan.survivors == nil, plan.backup != nil {
            console.line(
                " * if the control planes are lost: enroll new ones, and then run kopslite etcd restore \(name)"
            )
        }
        if try await repository.keyringPlace(of: name).existing().isRecovering {
            console.line(
                " * make a new keyring from the recovery keyring: kopslite create keypair signing --name \(name) --force"
            )
        }
    }

    /// Publishing would take keys away from machines that use them.
    private func stopBeforeUpdate(
        _ recovery: ClusterRecovery,
        _ plan: ClusterRecovery.Plan,
        of name: String,
        _ console: Console
    ) async throws {
        let keysets = plan.newerKeysets.joined(separator: " ")
        let reason = "only the control planes have the newest keys of \(keysets), so nothing is published"
        guard yes else { return console.line("Must specify --yes --accept-differences to write the store; \(reason)") }
        try await recovery.apply(plan, progress: console.line)
        throw CommandFailure(
            reasons: ["the store is written, but \(reason)"],
            details: [
                "fetch them: kopslite import keypair \(keysets) --from MACHINE --name \(name)",
                // That update signs what it finds.
                "to publish, read this plan, and then add --yes: kopslite update cluster \(name) --accept-rollback",
            ]
        )
    }
}
