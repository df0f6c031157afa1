// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core
import Foundation

struct HelpersCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "helpers",
        abstract: "Commands that other programs run.",
        subcommands: [KubectlAuthCommand.self, CompleteCommand.self]
    )
}

struct KubectlAuthCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "kubectl-auth",
        abstract: "Print a short-lived certificate for kubectl; export kubeconfig --auth-plugin sets this up."
    )

    @Option(help: "The cluster's name.")
    var cluster: String
    @OptionGroup(visibility: .hidden) var nameOption: NameOption
    @OptionGroup var state: StateOption
    @OptionGroup var user: IdentityOptions
    @Option(help: "How long the certificate is valid; defaults to 1h.")
    var lifetime: DurationArgument?
    @Option(help: "The version of the ExecCredential: v1beta1 or v1.")
    var apiVersion = "v1beta1"

    func validate() throws {
        guard ["v1beta1", "v1"].contains(apiVersion) else { throw ValidationError("--api-version is v1beta1 or v1") }
        if let lifetime, lifetime.duration <= .zero { throw ValidationError("--lifetime must be more than zero") }
    }

    func run(in context: CommandContext) async throws {
        let name = try nameOption.resolve(cluster, in: context)
        let identity = user.identity ?? UserIdentity(administrator: context.world.author)
        let validity = lifetime?.duration ?? .seconds(3600)
        let request = [try state.url(in: context), apiVersion, "\(validity)", identity.name] + identity.groups
        let cache = CredentialCache(of: name, environment: context.world.environment)
        let now = context.world.now
        if let cached = cache?.credential(for: request, at: now) { return try print(cached, context) }
        let repository = try state.repository(in: context)
        _ = try await repository.existing(name)
        let pair = try await identity.issue(in: name, of: repository, lifetime: validity, now: now)
        let status: JSONValue = [
            "clientCertificateData": .string(pair.certificate), "clientKeyData": .string(pair.privateKey),
            "expirationTimestamp": .string((now + validity / .seconds(1)).formatted(.iso8601)),
        ]
        let credential: JSONValue = [
            "apiVersion": .string("client.authentication.k8s.io/\(apiVersion)"), "kind": "ExecCredential",
            "status": status,
        ]
        cache?.keep(credential, for: request)
        try print(credential, context)
    }

    private func print(_ credential: JSONValue, _ context: CommandContext) throws {
        context.console.line(String(decoding: try credential.encoded(pretty: false), as: UTF8.self))
    }
}
