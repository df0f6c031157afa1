// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core

struct GetAddons: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "addons",
        abstract: "Show the add-ons that have been published, and their health in the cluster.",
        aliases: ["addon"]
    )

    @OptionGroup var target: ClusterArguments
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table

    func run(in context: CommandContext) async throws {
        let repository = try await target.snapshot(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(
            try target.name(in: context)
        )
        let survey = try await AddonSurvey(of: cluster, in: repository, context.world)
        if let failure = survey.failure { context.console.note("warning: the API server does not answer: \(failure)") }
        guard output == .table else {
            let rows = survey.rows.map { row -> JSONValue in
                [
                    "name": .string(row.name), "origin": .string(row.origin),
                    "version": row.version.map(JSONValue.string) ?? .null,
                    "state": .string(row.state.rawValue), "details": .array(row.details.map(JSONValue.string)),
                ]
            }
            return try ObjectPrinter(console: context.console).value(rows, format: output)
        }
        let cells = survey.rows.map {
            [$0.name, $0.origin, $0.version ?? "-", $0.state.rawValue, $0.details.joined(separator: "; ").onOneLine]
        }
        context.console.output(Table(["NAME", "ORIGIN", "VERSION", "STATE", "DETAILS"], rows: cells).text)
    }
}
