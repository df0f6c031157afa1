// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Etcd
import EtcdRecords

struct EtcdBackupCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Back up etcd now, and wait for the backup to be listed.",
        discussion:
            "The request goes through the state store, where the machine that leads etcd picks it up within seconds."
    )

    @OptionGroup var options: EtcdOptions
    @Option(help: "How long to wait for the backup, such as 10m; defaults to 5m.")
    var wait: DurationArgument?

    func run(in context: CommandContext) async throws {
        let place = try await options.place(in: context)
        let limit = wait?.duration ?? .seconds(300)
        let backup = try await place.backUp(within: limit, in: context.world, note: context.console.note)
        let rows = BackupTable.rows([backup], now: context.world.now)
        context.console.output(Table(BackupTable.columns, rows: rows).text + "\n")
    }
}
