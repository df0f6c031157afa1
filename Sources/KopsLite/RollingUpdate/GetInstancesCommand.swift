// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Machines
import Rollout

struct GetInstances: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "instances",
        abstract: "Show a cluster's machines, and whether they are up to date.",
        aliases: ["instance"]
    )

    @OptionGroup var target: ClusterArguments
    @OptionGroup var api: APIOptions
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table
    @OptionGroup var shape: ListOption

    private struct Row: Encodable {
        let id, status, roles, state, internalIP, instanceGroup: String
        let generation: Int?
        let cost, reason: String
    }

    func run(in context: CommandContext) async throws {
        let context = try api.applied(to: context)
        let printer = try shape.printer(for: output, in: context)
        let name = try target.name(in: context)
        let repository = try await target.snapshot(in: context)
        let rows = try await planned(name, repository, context)
        if context.dialect == .kops {
            let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
            let machines = try await context.world.cloud(named: cluster.rules.name, for: repository).inventory(of: name)
                .machines
            let instances = rows.compactMap { row in
                machines.first { $0.name == row.id }.map {
                    KopsInstance($0, status: row.status, state: row.state, hasNode: row.generation != nil, in: cluster)
                }
            }
            guard output == .table else { return try printer.value(instances, format: output) }
            return context.console.output(KopsInstance.table(of: instances).text)
        }
        guard output == .table else { return try printer.value(rows, format: output) }
        let columns = [
            "ID", "STATUS", "ROLES", "STATE", "INTERNAL-IP", "INSTANCE-GROUP", "GENERATION", "COST", "REASON",
        ]
        let cells = rows.map {
            [
                $0.id, $0.status, $0.roles, $0.state, $0.internalIP, $0.instanceGroup,
                $0.generation.map(String.init) ?? "-", $0.cost, $0.reason.isEmpty ? "-" : $0.reason,
            ]
        }
        context.console.output(Table(columns, rows: cells).text)
    }

    private func planned(
        _ name: String,
        _ repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> [Row] {
        let update = try await RollingUpdate(of: name, in: repository, context.world)
        if update.cluster.isParked { context.console.note(update.cluster.parkingNote) }
        let plan = try await update.plan()
        let extra = plan.groups.flatMap(\.extra)
        let machines = plan.groups.flatMap(\.machines) + extra
        let board = try await StatusBoard.read(of: name, in: repository.store)
        var nodes = NodeTroubles(of: update.cluster, in: repository, context)
        let hasAPI = plan.unseenNodes == nil && board.reports.contains { $0.agent == "protokube" }
        let troubles = hasAPI && !machines.isEmpty ? try await nodes.current() : [:]
        if let reason = plan.unseenNodes, !machines.isEmpty { context.console.note("warning: \(reason)") }
        // The cloud calls a machine running although nothing reaches it.
        func state(of machine: String) -> String {
            if let trouble = troubles[machine], trouble.state == "unreachable" { return trouble.state }
            if board.report(of: "protokube", on: machine)?.isStale(at: context.world.now) == true { return "silent" }
            if board.report(of: "nodeup", on: machine)?.faults.isEmpty == false { return "unhealthy" }
            return troubles[machine]?.state ?? "running"
        }
        return machines.sorted { $0.name < $1.name }.map { machine in
            let progress = machine.isStarting ? "Starting" : machine.needsUpdate ? "NeedsUpdate" : "UpToDate"
            let status = machine.isDetached ? "Detached" : progress
            return Row(
                id: machine.name,
                status: extra.contains(machine) ? "Extra" : status,
                roles: machine.role.rawValue,
                state: machine.state == "running" ? state(of: machine.name) : machine.state,
                internalIP: machine.address,
                instanceGroup: machine.group,
                generation: machine.generation,
                cost: "\(machine.cost)",
                reason: machine.reason
            )
        }
    }
}
