// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState

struct ExportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Export configuration.",
        subcommands: [ExportKubeconfigCommand.self, ExportJoinCommand.self, ExportUserDataCommand.self]
    )
}

struct ExportKubeconfigCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "kubeconfig",
        abstract: "Export a kubeconfig for a cluster.",
        aliases: ["kubecfg"]
    )

    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @OptionGroup var api: APIOptions
    @OptionGroup var kubeconfig: KubeconfigOptions
    @OptionGroup var user: IdentityOptions
    @Flag(help: "Write no certificate, but let kubectl ask this program for one that is valid for an hour.")
    var authPlugin = false
    @Flag(help: "Export every cluster in the state store.")
    var all = false

    func validate() throws {
        if all, clusterName ?? nameOption.name ?? api.apiServer != nil {
            throw ValidationError("--all excludes a cluster's name and --api-server")
        }
        if user.username != nil, kubeconfig.hasUser { throw ValidationError("--username excludes --admin and --user") }
        if authPlugin, kubeconfig.user != nil { throw ValidationError("--auth-plugin and --user exclude each other") }
    }

    func run(in context: CommandContext) async throws {
        let context = try api.applied(to: context)
        let repository = try state.repository(in: context)
        let names = all ? try await repository.names() : [try nameOption.resolve(clusterName, in: context)]
        if names.isEmpty { throw repository.noClusters() }
        for name in names {
            let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
            var export = try kubeconfig.export(in: context)
            export.identity = user.identity
            if user.identity != nil { export.user = .admin }
            if authPlugin {
                let lifetime =
                    kubeconfig.validity.map { ["--lifetime=\(max($0.duration.components.seconds, 1))s"] } ?? []
                let plugin = try AuthPlugin(for: name, state: state, options: user.arguments + lifetime, in: context)
                export.user = .plugin(plugin)
            }
            try await export.run(for: cluster, in: repository, context)
        }
    }
}
