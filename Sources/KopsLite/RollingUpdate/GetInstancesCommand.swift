// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import CloudObjects
import Clouds
import ClusterAPI
import Operations

struct GetInstances: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "instances",
        abstract: "Show a cluster's machines, and whether they are up to date.",
        aliases: ["instance"]
    )

    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table

    private struct Row: Encodable {
        let id, status, roles, state, internalIP, instanceGroup: String
        let generation: Int?
        let cost: String
    }

    func run(in context: CommandContext) async throws {
        let name = try nameOption.resolve(clusterName, in: context)
        let repository = try state.repository(in: context)
        let isAWS = try await repository.existing(name).isAWS
        let rows =
            try await isAWS ? launched(name, repository, context.world) : planned(name, repository, context.world)
        guard output == .table else { return try ObjectPrinter(console: context.console).value(rows, format: output) }
        let columns = ["ID", "STATUS", "ROLES", "STATE", "INTERNAL-IP", "INSTANCE-GROUP", "GENERATION", "COST"]
        let cells = rows.map {
            [
                $0.id, $0.status, $0.roles, $0.state, $0.internalIP, $0.instanceGroup,
                $0.generation.map(String.init) ?? "-", $0.cost,
            ]
        }
        context.console.output(Table(columns, rows: cells).text)
    }

    private func planned(_ name: String, _ repository: ClusterRepository, _ world: any World) async throws -> [Row] {
        let plan = try await RollingUpdate(of: name, in: repository, world).plan()
        return plan.groups.flatMap(\.machines).sorted { $0.name < $1.name }.map { machine in
            Row(
                id: machine.name,
                status: machine.needsUpdate ? "NeedsUpdate" : "UpToDate",
                roles: machine.role.rawValue,
                state: machine.state,
                internalIP: machine.address,
                instanceGroup: machine.group,
                generation: machine.generation,
                cost: "\(machine.cost)"
            )
        }
    }

    /// AWS has no rolling updates, whose plan tells what is up to date.
    private func launched(_ name: String, _ repository: ClusterRepository, _ world: any World) async throws -> [Row] {
        let board = try await StatusBoard.read(of: name, in: repository.store)
        return try await world.aws(for: repository).machines(of: name).map { machine in
            Row(
                id: machine.name,
                status: "Unknown",
                roles: machine.role.rawValue,
                state: machine.state,
                internalIP: machine.address,
                instanceGroup: machine.instanceGroup,
                generation: board.report(of: "nodeup", on: machine.name)?.generation,
                cost: "-"
            )
        }
    }
}
