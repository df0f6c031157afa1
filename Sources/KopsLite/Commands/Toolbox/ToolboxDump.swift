// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterState
import Core
import Foundation
import NodeAPI
import Toolbox

struct ToolboxDump: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "dump",
        abstract: "Gather a cluster's specs, plans, reports, cloud objects and logs into one redacted tar archive.",
        discussion: "Changes nothing. Anything that cannot be gathered is listed and skipped."
    )

    @OptionGroup var target: ClusterArguments
    @Option(help: "The archive, which must not exist; defaults to NAME-TIME.tar.")
    var out: String?
    @Flag(help: "Skip consoles and logs, so that nothing is run on any machine.")
    var skipMachines = false
    @Option(help: "The directory for the archive.")
    var dir: String?
    @Option(help: "From how many machines to gather consoles and logs at most, control planes first.")
    var maxNodes: UInt16?
    @Option(
        name: [.short, .long],
        help: "Print the cloud's resources as yaml or json; an archive then needs --dir or --out."
    )
    var output: OutputFormat?
    @Flag(inversion: .prefixedNo, help: .hidden)
    var cloudResources = true

    func validate() throws {
        if out == "" { throw ValidationError("--out takes the path of a file") }
    }

    func run(in context: CommandContext) async throws {
        // kops takes an empty directory for none.
        let dir = self.dir == "" ? nil : self.dir
        let name = try target.name(in: context)
        let repository = try target.repository(in: context)
        if let output {
            if cloudResources {
                try await ObjectPrinter(console: context.console).documents(
                    [resources(of: name, in: repository, context)],
                    format: output
                )
            }
            if dir == nil, out == nil { return }
        }
        var dump = ClusterDump(of: name, in: repository, world: context.world)
        dump.machineLimit = maxNodes.map(Int.init) ?? .max
        let path = out ?? "\(dir.map { $0 + "/" } ?? "")\(dump.title).tar"
        let (archive, omissions) = try await dump.take(skipsMachines: skipMachines)
        if let dir { try FileManager.default.createDirectory(atPath: dir, withIntermediateDirectories: true) }
        try PrivateFile(path).write(archive, isNew: true)
        for line in omissions { context.console.note("warning: missing: \(line)") }
        for line in [
            "Wrote \(path)", "Secrets are redacted, but logs may contain anything: read it before you share it.",
        ] {
            if output == nil { context.console.line(line) } else { context.console.note(line) }
        }
    }

    /// In the shape that kops prints.
    private func resources(
        of name: String,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> JSONValue {
        let cloud = try await context.world.cloud(named: repository.cloudName(of: name), for: repository)
        let inventory = try await cloud.inventory(of: name)
        let instances = inventory.machines.map { machine -> JSONValue in
            [
                "name": .string(machine.name), "roles": [.string(machine.role.rawValue)],
                "privateAddresses": [.string(machine.address)],
                "publicAddresses": .array(machine.publicAddress.map { [.string($0)] } ?? []),
            ]
        }
        let rows: [[String]] =
            inventory.volumes.map { ["volume", $0, $0] } + inventory.networks.map { ["network", $0, $0] }
            + inventory.others
        let others = rows.map {
            JSONValue.object(Dictionary(uniqueKeysWithValues: zip(["type", "name", "id"], $0.map(JSONValue.string))))
        }
        guard context.dialect == .kops else { return ["instances": .array(instances), "resources": .array(others)] }
        // A dump is also made of a cluster whose spec is damaged.
        let cluster = await forHint { try await repository.existing(name) }
        let balancer = try await (cloud as? any APIAddressing)?.apiBalancer(of: name)
        return KopsShapes.dump(inventory, resources: .array(others), of: cluster, balancer: balancer)
    }
}
