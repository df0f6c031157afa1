// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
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

extension SecretStore {
    /// The roles that have a secret.
    fileprivate func readers(of name: String) async throws -> [SecretReader] {
        var readers: [SecretReader] = []
        for reader in SecretAudience.all.readers where try await has(name, for: reader) { readers.append(reader) }
        return readers
    }
}

struct CreateSecretCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "secret",
        abstract: "Create a secret for a cluster's machines.",
        discussion: """
            Machines receive it as /etc/kopslite/secrets/NAME, readable only by root, with the next generation; \
            dockerconfig is also written to /root/.docker/config.json. In the state store it is sealed to the machines \
            that may read it.
            """
    )

    @Argument(help: "The secret's name: a-z, 0-9 and dashes.")
    var secret: String
    @OptionGroup var input: FilenameOption
    @Option(name: .customLong("for"), help: "The machines that receive it: all, control-plane or node.")
    var audience = SecretAudience.all
    @Flag(help: "Replace an existing secret; machines not covered by --for lose it.")
    var force = false
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    /// More than any secret needs, and small enough to seal in one piece.
    private static let limit = 1 << 20

    func run(in session: Session) async throws {
        guard DNSName.isLabel(secret) else {
            throw CommandFailure(
                "\"\(secret)\" is not a valid name for a secret",
                remedy: "use at most 63 of a-z, 0-9 and dashes"
            )
        }
        let repository = try state.repository(in: session)
        let cluster = try nameOption.resolve(nil, in: session)
        _ = try await repository.existing(cluster)
        guard let filename = input.filename else {
            throw CommandFailure(
                "a secret is read from exactly one file",
                remedy: "pass -f FILE, or -f - for standard input"
            )
        }
        let bytes = try session.readFile(filename)
        guard bytes.count <= Self.limit, !bytes.isEmpty else {
            throw CommandFailure(
                "\(filename) has \(bytes.count) bytes",
                remedy: "a secret must have between 1 byte and 1 MiB"
            )
        }
        let keyring = try await repository.keyringPlace(of: cluster).existing()
        let secrets = SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster))
        let name = SecretStore.fileName(secret)
        let held = try await secrets.readers(of: name)
        guard held.isEmpty || force else {
            throw CommandFailure("\(cluster) already has a secret \(secret)", remedy: "replace it with --force")
        }
        try await DeletedSecret(secret, of: cluster, in: repository.store).forget()
        for reader in audience.readers {
            try await secrets.write(bytes, as: name, for: reader, keyring: keyring, when: force ? .always : .absent)
        }
        // Otherwise the other role would keep receiving the old value.
        let former = held.filter { !audience.readers.contains($0) }
        for reader in former { try await secrets.remove(name, for: reader) }
        session.console.line((held.isEmpty ? "Created" : "Replaced") + " secret/\(secret)")
        if !former.isEmpty {
            let who = former.map(\.rawValue).joined(separator: ", ")
            session.console.line(
                "\(who) machines no longer receive it; existing copies remain until nodeup runs with --prune"
            )
        }
        session.console.line("To deploy it, run: kopslite update cluster \(cluster) --yes")
    }
}

struct GetSecrets: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "secrets",
        abstract: "Show the names of secrets and which machines can read them, but not their contents.",
        aliases: ["secret"]
    )

    @Argument(help: "The cluster's name.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func run(in session: Session) async throws {
        let repository = try state.repository(in: session)
        let cluster = try nameOption.resolve(clusterName, in: session)
        _ = try await repository.existing(cluster)
        let secrets = SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster))
        var readers: [String: [String]] = [:]
        for reader in SecretAudience.all.readers {
            for name in try await secrets.files(for: reader) { readers[name, default: []].append(reader.rawValue) }
        }
        guard !readers.isEmpty else {
            throw CommandFailure(
                "\(cluster) has no secrets",
                remedy: "create one with kopslite create secret NAME -f FILE --name \(cluster)"
            )
        }
        let rows = readers.map { [$0.key, $0.value.joined(separator: ",")] }
        session.console.output(Table(["NAME", "READERS"], rows: rows).text)
    }
}

struct DeleteSecretCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "secret",
        abstract: "Delete a secret; without --yes, only show what would be deleted."
    )

    @Argument(help: "The secret's name.")
    var secret: String
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption
    @Flag(name: [.short, .long], help: "Delete the secret.")
    var yes = false

    func run(in session: Session) async throws {
        let repository = try state.repository(in: session)
        let cluster = try nameOption.resolve(nil, in: session)
        _ = try await repository.existing(cluster)
        let secrets = SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster))
        let name = SecretStore.fileName(secret)
        let readers = try await secrets.readers(of: name)
        let isInUse = await CurrentConfiguration(of: cluster, in: repository)?.secrets.contains(secret) ?? false
        guard !readers.isEmpty || isInUse else {
            throw CommandFailure(
                "\(cluster) has no secret \(secret)",
                remedy: "list them with kopslite get secrets \(cluster)"
            )
        }
        guard yes else {
            session.console.line("secret/\(secret)\t\(readers.map(\.rawValue).joined(separator: ","))")
            session.console.line()
            return session.console.line("Must specify --yes to delete secret")
        }
        // Noted first: a secret that merely vanishes counts as lost.
        try await DeletedSecret(secret, of: cluster, in: repository.store).note()
        for reader in readers { try await secrets.remove(name, for: reader) }
        session.console.line("Deleted secret/\(secret)")
        session.console.line(
            "To remove it from machines, run: kopslite update cluster \(cluster) --yes; existing copies remain until"
                + " nodeup runs with --prune"
        )
    }
}
