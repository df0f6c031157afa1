// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import StateStore

struct DiffCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "diff",
        abstract: "Show the differences between two generations.",
        discussion: """
            Without arguments, compares the previous generation with the current one; with one number, that generation \
            with the current one. To see what the current spec would change, run update cluster without --yes. Exit \
            status: 0 if there are no differences, 2 if there are.
            """
    )

    @Argument(help: "The number of the older generation.")
    var old: Int?
    @Argument(help: "The number of the newer generation.")
    var new: Int?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func run(in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let name = try nameOption.resolve(nil, in: context)
        _ = try await repository.existing(name)
        let history = try await repository.generations(of: name).history()
        let (from, to) = try sides(of: history, name)
        async let (before, after) = (from.objects(unlike: to), to.objects(unlike: from))
        let lines = try await ObjectDifference(from: before, to: after).lines()
        context.console.line("Differences between generation \(from.number) and generation \(to.number) of \(name):")
        guard !lines.isEmpty else { return context.console.line("none") }
        for line in lines { context.console.line(line) }
        throw CommandFailure(reasons: [], exitCode: 2)
    }

    private func sides(of history: [Generation], _ name: String) throws -> (Generation, Generation) {
        let to = try new.map { try history.generation($0, of: name) } ?? history.newest(of: name)
        if let old { return (try history.generation(old, of: name), to) }
        guard history.count > 1 else {
            throw CommandFailure("\(name) has only one generation", remedy: "show it with kopslite log \(name)")
        }
        return (history[1], to)
    }
}
