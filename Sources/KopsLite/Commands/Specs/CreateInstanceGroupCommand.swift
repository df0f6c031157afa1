// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Specs

struct CreateInstanceGroupCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "instancegroup",
        abstract: "Create an instance group's spec.",
        aliases: ["ig", "instancegroups"]
    )

    @Argument(help: "The name of the instance group.")
    var group: String
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Option(help: "Node or ControlPlane.")
    var role = "Node"
    @Option(help: "Subnets for the machines, comma-separated; defaults to all.")
    var subnet: [String] = []
    @Option(help: "Zones for the machines, comma-separated; defaults to those of the subnets.")
    var zone: [String] = []
    @OptionGroup var fields: FieldOptions
    @Flag(inversion: .prefixedNo, help: "Open the spec in $EDITOR first; the default on a terminal.")
    var edit: Bool?
    @Flag(help: "Print the spec without writing anything.")
    var dryRun = false
    @Option(name: [.short, .long], help: "The format of --dry-run: yaml or json.")
    var output: OutputFormat?

    func run(in context: CommandContext) async throws {
        if output != nil, !dryRun { context.console.note("warning: -o has no effect without --dry-run") }
        let repository = try state.repository(in: context)
        let name = try nameOption.resolve(nil, in: context)
        let proposed = try await proposal(for: name, in: repository)
        let object = try context.dialect == .kops ? KopsShapes.newGroup(proposed) : proposed
        if dryRun { return try ObjectPrinter(in: context).documents([object], format: output ?? .yaml) }
        func create(_ object: APIObject, check: (Declaration) async throws -> Void) async throws {
            let declaration = Declaration(clusterName: name, objects: [object])
            try await check(declaration)
            _ = try await declaration.create(in: repository.store, now: context.world.now)
            context.console.line("Created \(object.reference)")
            await context.warnOfRemainingSteps(of: name, in: repository)
            context.console.line()
            context.console.line(await CreateCommand.next(after: declaration, in: repository))
        }
        guard edit ?? context.console.isTerminal else {
            return try await create(object) { try await $0.check(in: repository) }
        }
        try await SpecEditor(context: context).edit(object) { edited, file in
            try await create(edited) { try await file.check($0, in: repository) }
        }
    }

    private func proposal(for name: String, in repository: ClusterRepository) async throws -> APIObject {
        let controlPlane = SpecRole(.controlPlane)
        let roles = [
            "node": SpecRole(.node), "controlplane": controlPlane, "control-plane": controlPlane,
            "master": controlPlane,
            "bastion": .bastion,
        ]
        guard let chosen = roles[role.lowercased()] else {
            throw CommandFailure("--role: \"\(role)\" is not supported", remedy: "use Node, ControlPlane or Bastion")
        }
        guard DNSName.isSubdomain(group) else {
            throw CommandFailure("\"\(group)\" is not a valid instance group name", remedy: "use a-z, 0-9 and dashes")
        }
        let cluster = try await repository.existing(name)
        let others = try await repository.groups(of: name)
        guard !others.contains(where: { $0.metadata.name == group }) else {
            throw CommandFailure(
                "instancegroup/\(group) of \(name) already exists",
                remedy: "change it with kopslite edit instancegroup \(group) --name \(name)"
            )
        }
        let zonal = cluster.spec.subnets.filter { $0.region == nil && $0.type != .utility }
        if let stray = zone.items.first(where: { !zonal.isEmpty && !zonal.map(\.zone).contains($0) }) {
            throw CommandFailure("--zone: \(name) has no subnet in \(stray)", remedy: "add one to spec.subnets")
        }
        let subnets = subnet.isEmpty ? zonal.filter { zone.items.contains($0.zone) }.map(\.name) : subnet.items
        var draft = ClusterDraft.group(
            group,
            chosen,
            subnets: subnets.isEmpty ? nil : subnets,
            in: cluster,
            beside: others,
            among: .supported
        )
        if zonal.isEmpty, !zone.isEmpty { draft.spec.zones = zone.items }
        return try ClusterDraft.applying(fields.edits(), to: draft, in: cluster, among: .supported)
    }
}
