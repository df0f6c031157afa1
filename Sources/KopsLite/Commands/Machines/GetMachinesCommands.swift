// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Core
import Specs

struct GetMachineDeployments: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "machinedeployments",
        abstract: "Show the instance groups as MachineDeployments of Cluster API.",
        aliases: ["machinedeployment", "md"]
    )

    @OptionGroup var query: MachineQuery

    func run(in context: CommandContext) async throws {
        try await query.showGroups(as: .machineDeployment, in: context)
    }
}

struct GetMachineSets: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "machinesets",
        abstract: "Show the instance groups as MachineSets of Cluster API.",
        aliases: ["machineset", "ms"]
    )

    @OptionGroup var query: MachineQuery

    func run(in context: CommandContext) async throws { try await query.showGroups(as: .machineSet, in: context) }
}

struct GetMachines: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "machines",
        abstract: "Show a cluster's machines as Machines of Cluster API.",
        aliases: ["machine"]
    )

    @OptionGroup var query: MachineQuery

    func run(in context: CommandContext) async throws { try await query.showMachines(in: context) }
}

/// Which objects of Cluster API to show, and how.
struct MachineQuery: ParsableArguments {
    @Argument(help: "The objects to show; defaults to all.")
    var names: [String] = []
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table
    @OptionGroup var shape: ListOption

    func showGroups(as kind: CAPIKind, in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let name = try nameOption.resolve(nil, in: context)
        let (cluster, all) = (try await repository.existing(name), try await repository.groups(of: name))
        let groups = names.isEmpty ? all : try names.map { try all.named($0, in: name) }
        let rows: [[String]] = groups.map { group in
            let replicas = group.completed(in: cluster, by: ProviderList.supported.of(cluster)).spec.minSize ?? 0
            return [group.metadata.name, group.roleName, "\(replicas)", group.machineType]
        }
        let documents = groups.map { group in
            var document = CAPIDocuments(of: cluster, among: .supported).document(of: group, as: kind)
            if output == .json {
                document["metadata"]?["resourceVersion"] = .string(APIObject.instanceGroup(group).resourceVersion)
            }
            return document
        }
        try show(documents, or: Table(["NAME", "ROLE", "REPLICAS", "MACHINETYPE"], rows: rows), in: context)
    }

    func showMachines(in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let name = try nameOption.resolve(nil, in: context)
        let (cluster, groups) = (try await repository.existing(name), try await repository.groups(of: name))
        let cloud = try context.world.cloud(named: cluster.spec.cloudProvider, for: repository)
        let all = try await cloud.inventory(of: name).machines.sorted { $0.name < $1.name }
        if let unknown = names.first(where: { !all.map(\.name).contains($0) }) {
            throw CommandFailure(
                "\(name) has no machine \(unknown)",
                remedy: "list them with kopslite get machines --name \(name)"
            )
        }
        let machines = all.filter { names.isEmpty || names.contains($0.name) }
        let rows = machines.map { [$0.name, $0.instanceGroup, $0.state, $0.address, $0.zone] }
        let documents = machines.map { CAPIDocuments(of: cluster, among: .supported).document(of: $0, among: groups) }
        try show(documents, or: Table(["NAME", "MACHINESET", "PHASE", "INTERNAL-IP", "ZONE"], rows: rows), in: context)
    }

    private func show(_ documents: [JSONValue], or table: Table, in context: CommandContext) throws {
        let printer = try shape.printer(for: output, in: context)
        guard output != .table else { return context.console.output(table.text) }
        try printer.documents(documents, format: output)
    }
}
