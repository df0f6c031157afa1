// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Site

struct ResetCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset",
        abstract: "Remove the cluster that init has made from this machine; without --yes, only show what is lost.",
        discussion:
            "It deletes etcd's data, the state store and the backups in it. If it was interrupted, run it again."
    )

    @Flag(name: [.short, .long], help: "Remove the cluster.")
    var yes = false

    func run(in context: CommandContext) async throws {
        let repository = try StateOption.parse(["--state", LocalStore.url]).repository(in: context)
        let reset = try await SiteReset(in: repository, context.world, reading: context.readFile)
        let lines = yes ? try await reset.run() : reset.preview + ["\nMust specify --yes to remove the cluster"]
        for line in lines { context.console.line(line) }
    }
}
