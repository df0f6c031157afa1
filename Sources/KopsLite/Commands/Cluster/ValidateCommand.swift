// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import StateStore
import Update
import Validation

struct ValidateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "validate",
        abstract: "Validate a cluster.",
        subcommands: [ValidateClusterCommand.self],
        defaultSubcommand: ValidateClusterCommand.self
    )
}

struct ValidateClusterCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Check that a cluster's machines, nodes, agents and system pods work.",
        discussion: """
            With --wait, also waits until every machine has applied the last update. Exit status: 0 if the cluster is \
            ready, 2 if it is not, 1 if --deep could not check everything.
            """
    )

    @Argument(help: "The cluster's name; defaults to that of kubectl's current context.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @OptionGroup var api: APIOptions
    @Option(help: "How long to wait for the cluster to become ready, such as 10m.")
    var wait: DurationArgument?
    @Option(help: "How many checks in a row have to pass.")
    var count = 1
    @Option(help: "The time between checks; defaults to 5s.")
    var interval: DurationArgument?
    @Option(help: "How many workers may be unready.")
    var maxUnreadyNodes = 0
    @Flag(help: "Also download and verify every generation and backup in the state store.")
    var wholeStore = false
    @OptionGroup var deep: DeepOptions
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table

    func validate() throws {
        if count < 0 || maxUnreadyNodes < 0 {
            throw ValidationError("--count and --max-unready-nodes cannot be negative")
        }
    }

    func run(in context: CommandContext) async throws {
        let context = try api.applied(to: context, kubeconfig: deep.deep ? nil : deep.kubeconfig)
        let repository = try state.repository(in: context)
        let name = try nameOption.resolve(clusterName, in: context)
        // A snapshot would keep every backup in memory.
        let view = wholeStore ? repository : try await repository.snapshot(of: name)
        let cluster = try await ClusterResolver(in: view).resolvedDespiteLostGroups(name)
        if output == .table {
            context.console.line("Validating cluster \(cluster.name)")
            context.console.line()
        }
        var report = try await ValidationReport.validating(
            cluster,
            in: view,
            world: context.world,
            wait: wait?.duration,
            count: count,
            interval: max(interval?.duration ?? .seconds(5), .seconds(1)),
            maxUnreadyNodes: maxUnreadyNodes,
            checksWholeStore: wholeStore,
            judgesPolicies: true,
            note: context.console.note
        )
        report = await RevertAdvice(for: name, in: wait == nil ? view : repository, context.world).checked(report)
        if let options = deep.traffic(for: cluster) {
            let (checks, signal) = await Interruption.cancelling {
                await TrafficCheck.all(
                    of: cluster,
                    in: repository,
                    world: context.world,
                    options: options,
                    note: context.console.note
                )
            }
            if let signal {
                let left = checks.filter { $0.kind == .cleanup }.map(\.message)
                throw CommandFailure(reasons: ["interrupted"] + left, exitCode: 128 + signal)
            }
            report.checks = checks
        }
        if context.dialect == .kops, output != .table {
            try report.printAsKops(format: output, in: context)
        } else {
            try report.print(for: cluster, format: output, to: context.console)
        }
        // The problems have been printed already.
        guard report.isValid else { throw CommandFailure(reasons: [], exitCode: report.hasFailed ? 2 : 1) }
    }
}
