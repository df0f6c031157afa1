// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import StateStore

struct ToolboxCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "toolbox",
        abstract: "Work with single machines and their access to the state store.",
        subcommands: [
            ToolboxStop.self, ToolboxStart.self, ToolboxExec.self, ToolboxConsole.self, ToolboxPolicy.self,
            ToolboxReaderKey.self, ToolboxBootConfig.self,
        ]
    )
}

struct MachineArgument: ParsableArguments {
    @Argument(help: "The machine's name, as shown by watch.")
    var machine: String
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    /// The machine's cloud, and the cluster's name.
    func find(in session: Session) async throws -> (cloud: any MachineControl, cluster: String) {
        let (cloud, name) = try await cloud(in: session)
        let machines = try await cloud.inventory(of: name).machines.map(\.name)
        guard machines.contains(machine) else { throw try await absent(from: cloud, with: machines, name, in: session) }
        return (cloud, name)
    }

    /// Hints name commands for every machine, including those that no cloud launches.
    private func absent(
        from cloud: any Cloud,
        with machines: [String],
        _ cluster: String,
        in session: Session
    ) async throws -> CommandFailure {
        let layout = ClusterLayout(clusterName: cluster)
        guard try await !state.open(in: session).list(layout.statuses(on: machine)).isEmpty else {
            return missing(among: machines, of: cluster)
        }
        return CommandFailure(
            "the cloud \(cloud.name) has no machine \(machine) of \(cluster), although it has reported",
            remedy: "if you have set it up yourself, do this on the machine, without kopslite"
        )
    }

    /// The cloud of the cluster, and the cluster's name.
    func cloud(in session: Session) async throws -> (cloud: any MachineControl, cluster: String) {
        let repository = try state.repository(in: session)
        let cluster = try await repository.existing(try nameOption.resolve(nil, in: session))
        guard let cloud = try session.cloud(cluster.spec.cloudProvider) as? any MachineControl else {
            throw CommandFailure("the cloud \(cluster.spec.cloudProvider) cannot control single machines")
        }
        return (cloud, cluster.metadata.name)
    }

    func missing(among machines: [String], of cluster: String) -> CommandFailure {
        let known =
            machines.isEmpty ? "it has no machines" : "existing machines: \(machines.sorted().joined(separator: ", "))"
        return CommandFailure("there is no machine \(machine) in \(cluster)", remedy: known)
    }
}

struct ToolboxStop: SessionCommand {
    static let configuration = CommandConfiguration(commandName: "stop", abstract: "Shut down a machine.")
    @OptionGroup var argument: MachineArgument

    func run(in session: Session) async throws {
        let (cloud, cluster) = try await argument.find(in: session)
        try await cloud.stop(machine: argument.machine, of: cluster)
        session.console.line("Stopped machine/\(argument.machine)")
    }
}

struct ToolboxStart: SessionCommand {
    static let configuration = CommandConfiguration(commandName: "start", abstract: "Start a stopped machine.")
    @OptionGroup var argument: MachineArgument

    func run(in session: Session) async throws {
        let (cloud, cluster) = try await argument.find(in: session)
        try await cloud.start(machine: argument.machine, of: cluster)
        session.console.line("Started machine/\(argument.machine)")
    }
}

struct ToolboxExec: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec",
        abstract: "Run a command on a machine and exit with its status."
    )
    @OptionGroup var argument: MachineArgument
    @Argument(parsing: .postTerminator, help: "The command and its arguments, after --.")
    var program: [String]

    func run(in session: Session) async throws {
        guard !program.isEmpty else { throw CommandFailure("no command given", remedy: "put it after --") }
        let (cloud, cluster) = try await argument.find(in: session)
        let end = try await cloud.execute(program, in: argument.machine, of: cluster)
        session.console.output(String(decoding: end.standardOutput, as: UTF8.self))
        session.console.diagnostics(String(decoding: end.standardError, as: UTF8.self))
        if end.status != 0 { throw CommandFailure(reasons: [], exitCode: Int32(end.status)) }
    }
}

struct ToolboxConsole: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "console",
        abstract: "Show a machine's console output."
    )
    @OptionGroup var argument: MachineArgument

    func run(in session: Session) async throws {
        let (cloud, cluster) = try await argument.find(in: session)
        session.console.output(
            String(decoding: try await cloud.console(of: argument.machine, of: cluster), as: UTF8.self)
        )
    }
}
