// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState

struct CreateSSHPublicKeyCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "sshpublickey",
        abstract: "Declare the public key for SSH logins to machines in a public cloud."
    )

    @OptionGroup var target: ClusterArguments
    @Option(name: [.customShort("i"), .long], help: "A file with the public key.")
    var sshPublicKey: String

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let name = try target.name(in: context)
        let object = APIObject.sshCredential(try context.sshCredential(in: sshPublicKey, of: name))
        let declaration = Declaration(clusterName: name, objects: [object])
        try await declaration.check(in: repository)
        _ = try await declaration.create(in: repository.store, now: context.world.now)
        context.console.line("Created \(object.reference)")
        context.console.line()
        context.console.line(await CreateCommand.next(after: declaration, in: repository))
    }
}

struct DeleteSSHPublicKeyCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "sshpublickey",
        abstract: "Delete the public key for SSH logins; without --yes, only show it."
    )

    @OptionGroup var target: ClusterArguments
    @Flag(name: [.short, .long], help: "Delete the key.")
    var yes = false

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let name = try target.name(in: context)
        _ = try await repository.existing(name)
        let references = try await repository.sshCredentials(of: name).map { APIObject.sshCredential($0).reference }
        guard !references.isEmpty else { throw CommandFailure("\(name) has no public key for SSH") }
        guard yes else {
            for line in references + ["", "Must specify --yes to delete the key"] { context.console.line(line) }
            return
        }
        try await repository.deleteSSHCredentials(of: name)
        for reference in references { context.console.line("Deleted \(reference)") }
        context.console.line(
            "Running machines keep it. To launch new ones without it, run: kopslite update cluster \(name) --yes"
        )
    }
}

extension CommandContext {
    /// A cluster's credential with the public key in a file.
    func sshCredential(in file: String, of cluster: String) throws -> SSHCredential {
        SSHCredential(publicKey: String(decoding: try readFile(file), as: UTF8.self), cluster: cluster)
    }
}

struct GetSSHPublicKeys: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "sshpublickeys",
        abstract: "Show the public keys for SSH logins.",
        aliases: ["sshpublickey", "ssh"]
    )

    @OptionGroup var target: ClusterArguments
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table
    @OptionGroup var shape: ListOption

    func run(in context: CommandContext) async throws {
        let printer = try shape.printer(for: output, in: context)
        let repository = try target.repository(in: context)
        let name = try await repository.existing(try target.name(in: context)).metadata.name
        let keys = try await repository.sshCredentials(of: name)
        if context.dialect == .kops, output != .table, !shape.list {
            return try printer.documents([KopsShapes.publicKeys(keys)], format: output)
        }
        guard !keys.isEmpty || shape.list else {
            throw CommandFailure(
                "\(name) has no public key for SSH",
                remedy: "add one with kopslite create sshpublickey \(name) -i FILE"
            )
        }
        guard output == .table else {
            return try printer.stored(keys.map(APIObject.sshCredential), in: repository, format: output)
        }
        context.console.output(Table(["ID"], rows: keys.map { [$0.fingerprint] }).text)
    }
}
