// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Update
import Validation

struct ClusterStatusCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show on one screen how a cluster is, and what to do next.",
        discussion: """
            Makes the checks of validate, but waits only two seconds for a server that is silent. Exit status: 0 if \
            the cluster is ready, 2 if it is not, 1 if only a longer wait would tell.
            """
    )

    @OptionGroup var target: ClusterArguments
    @OptionGroup var api: APIOptions
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table

    func run(in context: CommandContext) async throws {
        let context = try api.applied(to: context)
        let repository = try await target.snapshot(in: context)
        let name = try target.name(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedDespiteLostGroups(name)
        var status = try await ClusterStatus(of: cluster, in: repository, context.world)
        status.report = await RevertAdvice(for: name, in: repository, context.world).checked(status.report)
        if output == .table {
            for line in StatusScreen(status: status).lines { context.console.line(line) }
        } else {
            try ObjectPrinter(console: context.console).documents([status.value], format: output)
        }
        switch status.verdict {
        case .ready: return
        case .notReady: throw CommandFailure(reasons: [], exitCode: 2)
        case .unknown: throw CommandFailure("it is not known whether \(name) is ready", remedy: status.next)
        }
    }
}
