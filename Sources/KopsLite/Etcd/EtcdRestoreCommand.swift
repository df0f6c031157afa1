// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Etcd
import EtcdRecords
import Update

struct EtcdRestoreCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Restore etcd from a backup; without --yes, only show the steps.",
        discussion: """
            Everything written after the backup is lost, so the current data is backed up first if any member answers. \
            An untested backup is tested before any member stops; if the test fails, nothing else happens. All members \
            have to stop first: use --lost to name those whose machine or disk will never come back, or the restore \
            waits for them. Until a member is running again, another restore replaces this one. While members are \
            still being stopped, --abandon cancels it.
            """
    )

    @OptionGroup var options: EtcdOptions
    @Option(help: "The backup to restore; defaults to the newest one that is not damaged.")
    var backup: String?
    @Option(help: "Restore a file from etcd export, or a plain snapshot, instead of a backup in the store.")
    var from: String?
    @Flag(help: "Restore a plain snapshot, although nothing proves that it is from this cluster.")
    var acceptPlainSnapshot = false
    @Flag(help: "Restore a file from etcd export, although it is sealed with a distrusted key.")
    var acceptDifferences = false
    @Option(
        help: "A directory with etcd, etcdctl and etcdutl to test a plain snapshot; by default they are downloaded."
    )
    var etcdBinaries: String?
    @Option(help: "Members whose machine or disk will never come back, comma-separated.")
    var lost: [String] = []
    @Flag(help: "Cancel a restore that is still stopping members; they continue as before.")
    var abandon = false
    @Flag(name: [.short, .long], help: "Start the restore.")
    var yes = false

    func validate() throws {
        if from != nil, backup != nil || abandon { throw ValidationError("--from excludes --backup and --abandon") }
        if from?.contains("://") == true { throw ValidationError("--from takes the path of a file, not a URL") }
        if from == nil, acceptDifferences { throw ValidationError("--accept-differences requires --from") }
        if from == nil, acceptPlainSnapshot || etcdBinaries != nil {
            throw ValidationError("--accept-plain-snapshot and --etcd-binaries require --from")
        }
    }

    func run(in context: CommandContext) async throws {
        let place = try await options.place(in: context)
        let restore = EtcdRestore(of: place, in: context.world)
        if abandon { return try await abandon(restore, context) }

        let repository = try options.target.state.repository(in: context)
        if let from { return try await run(restore, from: InputFile.expanded(from), place, repository, context) }

        let plan = try await restore.plan(backup: backup, lost: lost.items, in: repository)
        show(plan, context)
        guard yes else { return context.console.line("Must specify --yes to restore") }
        try await start(restore, plan, place, context)
    }

    private func run(
        _ restore: EtcdRestore,
        from path: String,
        _ place: EtcdPlace,
        _ repository: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        let isSealed = try BackupFile.isAt(path)
        let file = FileRestore(path, into: place, of: repository, context.world)
        let decide: FileRestore.Decision = { record, upload in
            show(
                try await restore.plan(backup: "\(record.name)", arriving: record, lost: lost.items, in: repository),
                context
            )
            let doubt: String? =
                isSealed
                ? try await file.doubt()
                : "\(path) is a plain snapshot, which does not say when it was taken, or of which cluster"
            let option = isSealed ? "--accept-differences" : "--accept-plain-snapshot"
            guard yes else {
                if let doubt { context.console.note(doubt) }
                return context.console.line("Must specify --yes\(doubt == nil ? "" : " \(option)") to restore")
            }
            if let doubt, !(isSealed ? acceptDifferences : acceptPlainSnapshot) {
                throw CommandFailure(doubt, remedy: "to restore it all the same, add \(option)")
            }
            let name = try await upload()
            context.console.line("Imported \(path) as backup \(name)")
            try await start(restore, restore.plan(backup: "\(name)", lost: lost.items, in: repository), place, context)
        }
        try await isSealed ? file.examineSealed(decide) : file.examinePlain(binaries: etcdBinaries, decide)
    }

    private func start(
        _ restore: EtcdRestore,
        _ plan: RestorePlan,
        _ place: EtcdPlace,
        _ context: CommandContext
    ) async throws {
        try await restore.apply(plan)
        context.console.line("The machines are restoring etcd; follow the progress with: \(place.commands.status)")
    }

    private func show(_ plan: RestorePlan, _ context: CommandContext) {
        context.console.output(Table(RestorePlan.columns, rows: plan.backups(), isSorted: false).text)
        context.console.line()
        context.console.output(Table(RestorePlan.steps, rows: plan.rows(), isSorted: false).text)
        context.console.line()
        for remark in plan.remarks() { context.console.note(remark) }
    }

    private func abandon(_ restore: EtcdRestore, _ context: CommandContext) async throws {
        let backup = try await restore.abandonable()
        context.console.line("This cancels the restore of \(backup); members continue as before")
        guard yes else { return context.console.line("Must specify --yes to cancel the restore") }
        try await restore.abandon()
    }
}
