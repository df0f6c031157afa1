// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core
import Etcd
import EtcdRecords
import Foundation

struct EtcdExportCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Write a backup to a file, with the specs and keys that recover cluster needs.",
        discussion: """
            Only the cluster's keyring and its recovery keyring open the file, and it contains neither. To include the \
            latest changes, run etcd backup first.
            """
    )

    @OptionGroup var options: EtcdOptions
    @Option(help: "The file to write.")
    var out: String
    @Option(help: "The backup to export; defaults to the newest one that is not damaged.")
    var backup: String?
    @Flag(help: "Write only the snapshot, not encrypted, for etcdutl.")
    var plain = false
    @Flag(help: "Export a store that has older specs or keys than this computer has seen.")
    var acceptDifferences = false

    func validate() throws {
        if out.isEmpty || out == "-" { throw ValidationError("--out takes the path of a file") }
    }

    func run(in context: CommandContext) async throws {
        let place = try await options.place(in: context)
        let export = try await BackupExport(backup, of: place, in: options.target.state.repository(in: context))
        let now = context.world.now
        let path = InputFile.expanded(out)
        if plain {
            try await export.writePlain(to: path)
        } else {
            let doubts = try await export.writeSealed(to: path, acceptsDifferences: acceptDifferences, now: now)
            for doubt in doubts { context.console.note("warning: \(doubt)") }
        }
        let age = Age.ago(now.timeIntervalSince(export.record.name.taken))
        context.console.line("Wrote backup \(export.record.name), taken \(age), to \(out)")
        if plain {
            context.console.note("warning: the file is not sealed, and it is not enough to recover the cluster")
        }
    }
}
