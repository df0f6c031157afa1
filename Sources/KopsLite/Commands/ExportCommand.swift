// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Operations
import StateStore

struct ExportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Export configuration.",
        subcommands: [ExportKubeconfigCommand.self, ExportJoinCommand.self]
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
    @Flag(help: "Include an administrator's client certificate.")
    var admin = false
    @Option(help: "How long the certificate is valid, such as 1h; defaults to 18h.")
    var validity: DurationArgument?
    @Option(help: "The kubeconfig file to update; defaults to $KUBECONFIG or ~/.kube/config.")
    var kubeconfig: String?

    func validate() throws {
        if let validity, validity.duration <= .zero {
            throw ValidationError("--validity must be more than zero, such as 1h")
        }
    }

    func run(in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let cluster = try await repository.resolved(try nameOption.resolve(clusterName, in: context))
        guard admin else {
            throw CommandFailure(
                "cannot export a kubeconfig without credentials",
                remedy: "pass --admin"
            )
        }
        guard
            let file = kubeconfig.map(Kubeconfig.File.init(path:))
                ?? Kubeconfig.File(environment: context.world.environment)
        else {
            throw CommandFailure(
                "cannot tell where to write the kubeconfig",
                remedy: "pass --kubeconfig FILE, or set HOME"
            )
        }
        let credentials = try await context.world.adminCredentials(
            of: cluster,
            in: repository,
            lifetime: validity?.duration ?? .seconds(18 * 3600)
        )
        try file.merge(credentials, as: cluster.name)
        context.console.line("kopslite has set your kubectl context to \(cluster.name)")
    }
}
