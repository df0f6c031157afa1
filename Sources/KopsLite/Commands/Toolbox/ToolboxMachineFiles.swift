// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Machines
import StateStore

struct ToolboxReaderKey: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "reader-key",
        abstract: "Print the private key that opens the secrets of a role's machines.",
        discussion: "Keep it secret. On bare-metal machines, save it as \(ReaderKey.path), readable only by root."
    )

    @OptionGroup var target: ClusterArguments
    @Option(help: "control-plane or node.")
    var role: String

    func run(in context: CommandContext) async throws {
        guard let role = InstanceRole(rawValue: role) else {
            throw CommandFailure("there is no role \(role)", remedy: "use control-plane or node")
        }
        let repository = try target.repository(in: context)
        let name = try target.name(in: context)
        _ = try await repository.existing(name)
        let keyring = try await repository.currentKeyring(of: name)
        let key = try keyring.key(of: SecretReader(role))
        context.console.output(String(decoding: try key.encoded(), as: UTF8.self))
    }
}

struct ToolboxMachineKey: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "machine-key",
        abstract: "Record the address of a machine that no cloud launches, and print its own key.",
        discussion:
            "Save it on the machine as \(MachineKey.path), readable only by root. A worker has a day to join with it."
    )

    @OptionGroup var target: ClusterArguments
    @Option(help: "The machine's name, as in its boot configuration.")
    var machine: String
    @Option(help: "The IPv4 address at which other machines reach it.")
    var address: String

    func run(in context: CommandContext) async throws {
        try requireIPv4(address)
        let repository = try target.repository(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(
            try target.name(in: context)
        )
        guard let declared = cluster.machines.first(where: { $0.name == machine }) else {
            throw CommandFailure(
                "\(cluster.name) has no machine \"\(machine)\"",
                remedy: "machines are named GROUP-1, GROUP-2 and so on, up to their group's minSize"
            )
        }
        try await repository.currentKeyring(of: cluster.name)
        let key = try await MachineKeyIssuer(repository.secrets(of: cluster.name), now: context.world.now).key(
            of: declared
        )
        try await MachineAddresses(store: repository.store, layout: ClusterLayout(clusterName: cluster.name))
            .change { known in
                for (other, taken) in known where other != machine && taken == address {
                    context.console.note("warning: \(other) is recorded with \(address) too")
                }
                known[machine] = address
            }
        context.console.output(String(decoding: try key.encoded(), as: UTF8.self))
    }
}

struct ToolboxBootConfig: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "boot-config",
        abstract: "Print the boot configuration of a machine that no cloud launches.",
        discussion: "Save it on the machine as \(BootConfig.path). It contains no secrets, but the machine also needs"
            + " its machine-key and its role's reader-key."
    )

    @OptionGroup var target: ClusterArguments
    @Option(help: "The machine's instance group.")
    var group: String
    @Option(help: "The machine's name: GROUP-1, GROUP-2 and so on, up to the group's minSize.")
    var machine: String
    @Option(help: "The IPv4 address at which other machines reach it.")
    var address: String

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let name = try target.name(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
        try check(in: cluster)
        var boot = BootConfig(
            store: repository.store.url,
            clusterName: name,
            instanceGroup: group,
            instance: machine,
            address: address,
            trust: try await repository.currentKeyring(of: name).trust
        )
        boot.egressProxy = cluster.egressProxy
        boot.minimumGeneration = try await repository.generations(of: name).head()?.head.generation
        try ObjectPrinter(console: context.console).value(boot, format: .json)
    }

    /// Rejects unreachable addresses, and undeclared names, because `watch`, `get drift` and key rotations only
    /// consider declared machines.
    private func check(in cluster: ResolvedCluster) throws {
        guard let declared = cluster.groups.first(where: { $0.metadata.name == group }) else {
            throw CommandFailure(
                "there is no instance group \(group) in \(cluster.name)",
                remedy: "existing instance groups: \(cluster.groups.map(\.metadata.name).joined(separator: ", "))"
            )
        }
        let names = cluster.machines(of: declared).map(\.name)
        guard names.contains(machine) else {
            let last = names.count > 1 ? names.last.map { " to \($0)" } ?? "" : ""
            let there = names.first.map { "name it \($0)\(last), or " } ?? ""
            throw CommandFailure(
                "instance group \(group) of \(cluster.name) has no machine \"\(machine)\"",
                remedy: there + "raise the group's minSize; its machines are numbered from \(group)-1"
            )
        }
        try requireIPv4(address)
    }
}

private func requireIPv4(_ address: String) throws {
    guard IPv4Address(address) == nil else { return }
    throw CommandFailure("\"\(address)\" is not an IPv4 address", remedy: "use one such as 10.0.0.2")
}
