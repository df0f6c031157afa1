// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import StateStore

struct ToolboxCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "toolbox",
        abstract: "Work with single machines and their access to the state store, dump a cluster, or monitor it.",
        subcommands: [
            ToolboxStop.self, ToolboxStart.self, ToolboxExec.self, ToolboxConsole.self, ToolboxPolicy.self,
            ToolboxReaderKey.self, ToolboxMachineKey.self, ToolboxBootConfig.self, ToolboxMoveKeyring.self,
            ToolboxMoveStore.self, ToolboxMoveClaim.self, ToolboxCanReach.self,
            ToolboxEnroll.self, ToolboxDump.self, ToolboxStore.self, ToolboxMonitoring.self, ToolboxTemplate.self,
        ]
    )
}

struct MachineArgument: ParsableArguments {
    @Argument(help: "The machine's name, as shown by watch.")
    var machine: String
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    /// The machine's cloud, and the cluster's name.
    func find(in context: CommandContext) async throws -> (cloud: any MachineControl, cluster: String) {
        let (cloud, name) = try await cloud(in: context)
        try await requireMachine(in: cloud, of: name, context)
        return (cloud, name)
    }

    func requireMachine(in cloud: any Cloud, of name: String, _ context: CommandContext) async throws {
        let machines = try await cloud.inventory(of: name).machines.map(\.name)
        guard machines.contains(machine) else { throw try await absent(from: cloud, with: machines, name, in: context) }
    }

    /// Hints name commands for every machine, including those that no cloud launches.
    private func absent(
        from cloud: any Cloud,
        with machines: [String],
        _ cluster: String,
        in context: CommandContext
    ) async throws -> CommandFailure {
        let layout = ClusterLayout(clusterName: cluster)
        guard try await !state.open(in: context).list(layout.statuses(on: machine)).isEmpty else {
            return missing(among: machines, of: cluster)
        }
        return CommandFailure(
            "the cloud \(cloud.name) has no machine \(machine) of \(cluster), although it has reported",
            remedy: "if you have set it up yourself, do this on the machine, without kopslite"
        )
    }

    /// The cloud of the cluster, and the cluster's name.
    func namedCloud(in context: CommandContext) async throws -> (cloud: any Cloud, cluster: String) {
        let repository = try state.repository(in: context)
        let cluster = try await repository.existing(try nameOption.resolve(nil, in: context))
        return (try context.world.cloud(named: cluster.spec.cloudProvider, for: repository), cluster.metadata.name)
    }

    /// The same for a cloud that can control its machines.
    func cloud(in context: CommandContext) async throws -> (cloud: any MachineControl, cluster: String) {
        let (named, cluster) = try await namedCloud(in: context)
        guard let cloud = named as? any MachineControl else {
            throw CommandFailure("the cloud \(named.name) cannot control single machines")
        }
        return (cloud, cluster)
    }

    func missing(among machines: [String], of cluster: String) -> CommandFailure {
        let known =
            machines.isEmpty ? "it has no machines" : "existing machines: \(machines.sorted().joined(separator: ", "))"
        return CommandFailure("there is no machine \(machine) in \(cluster)", remedy: known)
    }
}

struct ToolboxStop: ContextCommand {
    static let configuration = CommandConfiguration(commandName: "stop", abstract: "Shut down a machine.")
    @OptionGroup var argument: MachineArgument

    func run(in context: CommandContext) async throws {
        let (cloud, cluster) = try await argument.find(in: context)
        try await cloud.stop(machine: argument.machine, of: cluster)
        context.console.line("Stopped machine/\(argument.machine)")
    }
}

struct ToolboxStart: ContextCommand {
    static let configuration = CommandConfiguration(commandName: "start", abstract: "Start a stopped machine.")
    @OptionGroup var argument: MachineArgument

    func run(in context: CommandContext) async throws {
        let (cloud, cluster) = try await argument.find(in: context)
        try await cloud.start(machine: argument.machine, of: cluster)
        context.console.line("Started machine/\(argument.machine)")
    }
}

struct ToolboxExec: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec",
        abstract: "Run a command on a machine and exit with its status.",
        discussion: "The command gets this one's standard input. In a loop that reads its own, add < /dev/null."
    )
    @OptionGroup var argument: MachineArgument
    @Argument(parsing: .postTerminator, help: "The command and its arguments, after --.")
    var program: [String]

    func run(in context: CommandContext) async throws {
        guard !program.isEmpty else { throw CommandFailure("no command given", remedy: "put it after --") }
        let (cloud, cluster) = try await argument.find(in: context)
        let foreground = cloud as? any ForegroundExecution
        if let line = try await foreground?.commandLine(running: program, in: argument.machine, of: cluster) {
            let status = try await Program.run(line, [:])
            guard status != 0 else { return }
            throw CommandFailure(reasons: [], exitCode: Int32(status))
        }
        let end = try await cloud.execute(program, in: argument.machine, of: cluster)
        context.console.relay(end.standardOutput, errors: end.standardError)
        if end.status != 0 { throw CommandFailure(reasons: [], exitCode: Int32(end.status)) }
    }
}

struct ToolboxConsole: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "console",
        abstract: "Show a machine's console output."
    )
    @OptionGroup var argument: MachineArgument

    func run(in context: CommandContext) async throws {
        let (named, name) = try await argument.namedCloud(in: context)
        if let consoles = named as? any MachineConsole {
            try await argument.requireMachine(in: consoles, of: name, context)
            return context.console.relay(try await consoles.console(of: argument.machine, of: name))
        }
        let (cloud, cluster) = try await argument.find(in: context)
        context.console.relay(try await cloud.console(of: argument.machine, of: cluster))
    }
}
