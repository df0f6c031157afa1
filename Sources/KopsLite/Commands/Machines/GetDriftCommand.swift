// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import StateStore

struct GetDrift: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "drift",
        abstract: "Show which machines have drifted from their configuration, and how.",
        discussion: """
            Machines with the same differences share a row, named by a digest of them; AGE is that of its oldest \
            report. Exit status: 0 if no machine has drifted, 2 if any has.
            """
    )

    @OptionGroup var target: ClusterArguments
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(
            try target.name(in: context)
        )
        let view = DriftView(
            declared: cluster.machines.map(\.name),
            board: try await DriftBoard.read(of: cluster.name, in: repository.store),
            head: try await repository.generations(of: cluster.name).head()?.head.generation,
            now: context.world.now
        )
        try view.print(format: output, to: context.console)
        // The drifted machines have been printed already.
        if view.hasDrift { throw CommandFailure(reasons: [], exitCode: 2) }
    }
}
