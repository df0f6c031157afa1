// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import StateStore

struct GetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "get",
        abstract: "Show clusters and their resources.",
        subcommands: [
            GetClusters.self, GetInstanceGroups.self, GetAll.self, GetAssets.self, GetKeypairs.self, GetSecrets.self,
            GetTimings.self, GetAuditLog.self,
            GetDrift.self, GetEndpoints.self, GetAddons.self, GetInstances.self, GetMachineDeployments.self,
            GetMachineSets.self,
            GetMachines.self,
            GetSSHPublicKeys.self,
        ],
        defaultSubcommand: GetAll.self
    )
}

struct GetClusters: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "clusters",
        abstract: "Show the clusters in the state store.",
        aliases: ["cluster"]
    )

    @Argument(help: "The clusters to show; defaults to that of --name, or else to all.")
    var names: [String] = []
    @Flag(help: "Show the spec with all defaults; it is for reading, not for replace.")
    var full = false
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table
    @OptionGroup var shape: ListOption

    func run(in context: CommandContext) async throws {
        var printer = try shape.printer(for: output, in: context)
        let repository = try state.repository(in: context)
        let all = try await repository.names()
        let chosen = nameOption.name ?? context.world.environment["KOPS_CLUSTER_NAME"] ?? ""
        let names = names.isEmpty && !chosen.isEmpty ? [chosen] : names
        if all.isEmpty, !shape.list {
            // A store from which the cluster has moved says where it is.
            let files = try await repository.store.children(of: StoreKey(parts: [])).objects
            for name in files.sorted() where DNSName.isClusterName(name) && !name.hasSuffix(".json") {
                do { _ = try await repository.cluster(name) } catch StoreError.corrupt {}
            }
            throw repository.noClusters().lacking("cluster", names.first)
        }
        var clusters: [Cluster] = []
        for name in names.isEmpty ? all : names {
            do {
                clusters.append(
                    try await full
                        ? ClusterResolver(in: repository).resolvedToInspect(name).certain : repository.existing(name)
                )
            } catch let failure as CommandFailure where names.isEmpty && all.count > 1 {
                for line in CommandFailure.lines(of: failure) { context.console.note("warning: \(line)") }
            }
        }
        guard output == .table else {
            printer.hasBrackets = names.count != 1
            guard full else {
                return try printer.stored(clusters.map(APIObject.cluster), in: repository, format: output)
            }
            let shown = try clusters.map {
                APIObject.cluster(try context.dialect.showing($0, in: repository, isFull: true))
            }
            return try printer.documents(shown, format: output)
        }
        printer.clusters(clusters)
    }
}

struct GetInstanceGroups: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "instancegroups",
        abstract: "Show the instance groups of a cluster.",
        aliases: ["instancegroup", "ig"]
    )

    @Argument(help: "The instance groups to show; defaults to all.")
    var names: [String] = []
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table
    @OptionGroup var shape: ListOption

    func run(in context: CommandContext) async throws {
        let printer = try shape.printer(for: output, in: context)
        let repository = try state.repository(in: context)
        let cluster = try await repository.existing(try nameOption.resolve(nil, in: context))
        let all = try await repository.groups(of: cluster.metadata.name)
        let groups = try select(from: all, in: cluster)
        guard output == .table else {
            return try printer.stored(groups.map(APIObject.instanceGroup), in: repository, format: output)
        }
        printer.groups(groups, of: cluster)
    }

    private func select(from all: [InstanceGroup], in cluster: Cluster) throws -> [InstanceGroup] {
        guard !all.isEmpty || shape.list else {
            throw CommandFailure(
                "no instance groups found in \(cluster.metadata.name)",
                remedy: "create them with kopslite create -f FILE"
            ).lacking("instancegroup", names.first)
        }
        guard !names.isEmpty else { return all }
        return try names.map { try all.named($0, in: cluster.metadata.name) }
    }
}

struct GetAll: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "all",
        abstract: "Show a cluster and its instance groups."
    )

    @OptionGroup var target: ClusterArguments
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table
    @OptionGroup var shape: ListOption

    func run(in context: CommandContext) async throws {
        var printer = try shape.printer(for: output, in: context)
        printer.hasBrackets = true
        let repository = try target.repository(in: context)
        let cluster = try await repository.existing(try target.name(in: context))
        let groups = try await repository.groups(of: cluster.metadata.name)
        guard output == .table else {
            var keys: [APIObject] = []
            if context.dialect != .kops {
                keys = try await repository.sshCredentials(of: cluster.metadata.name).map(APIObject.sshCredential)
            }
            return try printer.stored(
                [.cluster(cluster)] + groups.map(APIObject.instanceGroup) + keys,
                in: repository,
                format: output
            )
        }
        context.console.line("Cluster")
        printer.clusters([cluster])
        context.console.line()
        context.console.line("Instance Groups")
        printer.groups(groups, of: cluster)
    }
}
