// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core
import Keys
import StateStore

/// Which machines receive a secret.
enum SecretAudience: String, ExpressibleByArgument, CaseIterable {
    case all
    case controlPlane = "control-plane"
    case node

    var readers: [SecretReader] {
        switch self {
        case .all: [.controlPlane, .node]
        case .controlPlane: [.controlPlane]
        case .node: [.node]
        }
    }
}

/// The secret with which kubelet pulls images.
private let registryLogin = "dockerconfig"

/// What stays on machines that lose a secret, as the end of a sentence.
private func remainder(of secret: String) -> String {
    secret == registryLogin ? "" : "; existing copies remain until nodeup runs with --prune"
}

/// The name under which a secret is stored; `nil` for one that kops demands and this cluster does not need.
private func storedName(_ secret: String, of cluster: String, in repository: ClusterRepository) async throws -> String?
{
    guard secret == FileSecret.encryptionConfig else { return secret }
    return try await FileSecret.importedEncryptionConfig(of: cluster, in: repository)
}

struct CreateSecretCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "secret",
        abstract: "Create a secret for a cluster's machines.",
        discussion: """
            Machines receive it as /etc/kopslite/secrets/NAME, readable only by root, with the next generation; \
            dockerconfig is also given to kubelet, for pulling images, and written to /root/.docker/config.json. In the \
            state store it is sealed to the machines that may read it.
            """
    )

    @Argument(help: "The secret's name: a-z, 0-9 and dashes.")
    var secret: String
    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var input: FilenameOption
    @Option(name: .customLong("for"), help: "The machines that receive it: all, control-plane or node.")
    var audience = SecretAudience.all
    @Flag(help: "Replace an existing secret; machines not covered by --for lose it.")
    var force = false
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    /// More than any secret needs, and small enough to seal in one piece.
    private static let limit = 1 << 20

    /// Whether a file of docker's has a login; one that is no JSON would take every login from the machines.
    private static func hasCredentials(_ bytes: [UInt8], in filename: String) throws -> Bool {
        guard case .success(.object(let file)) = Result(catching: { try JSONValue(parsing: bytes) }) else {
            throw CommandFailure(
                "\(filename) is no JSON object, so nothing was stored",
                remedy: "pass the config.json that `docker login` writes"
            )
        }
        return (file["auths"]?.object ?? [:]).values.contains { $0["auth"]?.string ?? $0["password"]?.string != nil }
    }

    func run(in context: CommandContext) async throws {
        guard DNSName.isLabel(secret) else {
            throw CommandFailure(
                "\"\(secret)\" is not a valid name for a secret",
                remedy: "use at most 63 of a-z, 0-9 and dashes"
            )
        }
        let repository = try state.repository(in: context)
        let cluster = try nameOption.resolve(clusterName, in: context)
        _ = try await repository.existing(cluster)
        guard let filename = input.filename else {
            throw CommandFailure(
                "a secret is read from exactly one file",
                remedy: "pass -f FILE, or -f - for standard input"
            )
        }
        let bytes = try context.readFile(filename)
        guard bytes.count <= Self.limit, !bytes.isEmpty else {
            throw CommandFailure(
                "\(filename) has \(bytes.count) bytes",
                remedy: "a secret must have between 1 byte and 1 MiB"
            )
        }
        let lacksLogin = try secret == registryLogin && !Self.hasCredentials(bytes, in: filename)
        let pinned = try await repository.pinned(cluster)
        guard let secret = try await storedName(secret, of: cluster, in: pinned) else {
            return context.console.note(
                "warning: the keys and providers in \(filename) are not used, and it is not stored:"
                    + " spec.encryptionConfig encrypts Secrets with a key from the keyring; to rotate that key, run"
                    + " kopslite create keypair control-plane-reader --name \(cluster)"
            )
        }
        let readers: [SecretReader] = self.secret == FileSecret.encryptionConfig ? [.controlPlane] : audience.readers
        let (held, former) = try await FileSecret(secret, of: cluster, in: pinned)
            .write(bytes, for: readers, isForced: force)
        context.console.line((held.isEmpty ? "Created" : "Replaced") + " secret/\(secret)")
        if lacksLogin {
            context.console.note(
                "Warning: \(filename) has no credentials below \"auths\", so kubelet cannot pull with it; use the"
                    + " config.json that `docker login` writes without a credential helper"
            )
        }
        if !former.isEmpty {
            let who = former.map(\.rawValue).joined(separator: ", ")
            context.console.line("\(who) machines no longer receive it" + remainder(of: secret))
        }
        context.console.line("To deploy it, run: kopslite update cluster \(cluster) --yes")
    }
}

struct GetSecrets: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "secrets",
        abstract: "Show the names of secrets and which machines can read them, or their contents.",
        aliases: ["secret"]
    )

    enum Format: String, ExpressibleByArgument, CaseIterable {
        case table, yaml, json, plaintext
    }

    /// kops makes these tokens for every cluster, and older guides sign in with them.
    private static let kopsTokens = ["admin", "kube"]

    @Argument(help: "The cluster's name, or the secrets to show.")
    var names: [String] = []
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Option(name: [.short, .long], help: "table, yaml or json; plaintext prints the contents, and needs the keyring.")
    var output: Format = .table

    func run(in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let isNamed =
            context.dialect == .kops || nameOption.name ?? context.world.environment["KOPS_CLUSTER_NAME"] != nil
        let clusterName = names.first { $0.contains(".") || !isNamed }
        let cluster = try nameOption.resolve(clusterName, in: context)
        _ = try await repository.existing(cluster)
        let secrets = SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster))
        var readers: [String: [String]] = [:]
        for reader in SecretAudience.all.readers {
            for name in try await secrets.files(for: reader) { readers[name, default: []].append(reader.rawValue) }
        }
        let chosen = names.filter { $0 != clusterName }
        if let token = chosen.first(where: { Self.kopsTokens.contains($0) && readers[$0] == nil }) {
            throw CommandFailure(
                "\(cluster) has no secret \(token), since it has no static passwords or tokens",
                remedy: "get a certificate with kopslite export kubeconfig \(cluster) --admin"
            )
        }
        // Under kops every cluster has some, so its scripts expect a list.
        guard !readers.isEmpty || context.dialect == .kops && chosen.isEmpty else {
            throw CommandFailure(
                "\(cluster) has no secrets",
                remedy: "create one with kopslite create secret NAME -f FILE --name \(cluster)"
            ).lacking("secret", chosen.first)
        }
        if let unknown = chosen.first(where: { readers[$0] == nil }) {
            throw CommandFailure(
                "\(cluster) has no secret \(unknown)",
                remedy: "existing secrets: \(readers.keys.sorted().joined(separator: ", "))"
            ).lacking("secret", unknown)
        }
        if !chosen.isEmpty { readers = readers.filter { chosen.contains($0.key) } }
        guard let format = OutputFormat(rawValue: output.rawValue) else {
            let pinned = try await repository.pinned(cluster)
            for name in readers.keys.sorted() {
                let bytes = try await FileSecret(name, of: cluster, in: pinned).contents()
                guard let text = String(validating: bytes, as: UTF8.self) else {
                    throw CommandFailure(
                        "the secret \(name) is not text",
                        remedy: "read /etc/kopslite/secrets/\(name) on a machine"
                    )
                }
                context.console.rawOutput(context.console.isTerminal ? text.withoutControls + "\n" : text + "\n")
            }
            return
        }
        guard format == .table else {
            return try ObjectPrinter(console: context.console).value(readers, format: format)
        }
        let columns = context.dialect == .kops ? ["NAME"] : ["NAME", "READERS"]
        let rows = readers.map { Array([$0.key, $0.value.joined(separator: ",")].prefix(columns.count)) }
        context.console.output(Table(columns, rows: rows).text)
    }
}

struct DeleteSecretCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "secret",
        abstract: "Delete a secret; without --yes, only show what would be deleted."
    )

    @Argument(help: "The secrets' names.")
    var secrets: [String]
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(name: [.short, .long], help: "Delete the secret.")
    var yes = false

    func run(in context: CommandContext) async throws {
        let repository = try state.repository(in: context)
        let cluster = try nameOption.resolve(nil, in: context)
        _ = try await repository.existing(cluster)
        // Older releases of kops name the kind first.
        var names: [String] = []
        for secret in secrets.dropFirst(secrets.count > 1 && secrets[0] == "secret" ? 1 : 0) {
            if let name = try await storedName(secret, of: cluster, in: repository) {
                names.append(name)
            } else {
                context.console.note("warning: \(secret) is never stored, so there is nothing to delete")
            }
        }
        for name in names.dropFirst() { _ = try await FileSecret(name, of: cluster, in: repository).existingReaders() }
        for name in names { try await delete(name, of: cluster, in: repository, context) }
    }

    private func delete(
        _ secret: String,
        of cluster: String,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        let file = FileSecret(secret, of: cluster, in: try await repository.pinned(cluster))
        let readers = try await file.existingReaders()
        guard yes else {
            context.console.line("secret/\(secret)\t\(readers.map(\.rawValue).joined(separator: ","))")
            context.console.line()
            return context.console.line("Must specify --yes to delete secret")
        }
        try await file.delete()
        context.console.line("Deleted secret/\(secret)")
        context.console.line(
            "To remove it from machines, run: kopslite update cluster \(cluster) --yes" + remainder(of: secret)
        )
    }
}
