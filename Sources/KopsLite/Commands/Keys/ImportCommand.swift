// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Keys
import StateStore

struct ImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Restore what the state store has lost.",
        subcommands: [ImportKeypairCommand.self]
    )
}

struct ImportKeypairCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "keypair",
        abstract: "Restore the private keys of keysets from a control-plane machine.",
        discussion: """
            Only keys that belong to the published certificates are imported. Keysets that are still in the state \
            store stay unchanged, unless somebody has put back an older copy.
            """
    )

    @Argument(help: "The keysets: \(KeysetName.controlPlane.joined(separator: ", ")).")
    var keysets: [String]
    @Option(help: "The control-plane machine to read the keys from, if its cloud can run commands there.")
    var from: String?
    @OptionGroup var input: FilenameOption
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func validate() throws {
        guard (from == nil) != (input.filename == nil) else {
            throw ValidationError("pass either --from MACHINE, or -f with a copy of the machine's file")
        }
    }

    func run(in context: CommandContext) async throws {
        if let unknown = keysets.first(where: { !KeysetName.controlPlane.contains($0) }) {
            throw CommandFailure(
                "there is no keyset \(unknown)",
                remedy: "keysets: \(KeysetName.controlPlane.joined(separator: ", "))"
            )
        }
        let repository = try state.repository(in: context)
        let name = try nameOption.resolve(nil, in: context)
        let cloud = try await repository.cloudName(of: name)
        let secrets = try await repository.pinned(name).secrets(of: name)
        guard try await !secrets.isForeign() else {
            throw KeyringError.damaged(reason: "the secrets of \(name) are sealed to a different keyring")
        }
        let held: MachineKeysets
        if let from {
            held = try await MachineKeysets(
                of: from,
                in: name,
                on: try context.world.cloud(named: cloud, for: repository)
            )
        } else {
            let file = input.filename ?? "-"
            held = try MachineKeysets(bytes: try context.readFile(file), origin: file)
        }
        let layout = secrets.layout
        let keys = try keysets.flatMap { [try layout.keyset($0), try layout.secret($0, for: .controlPlane)] }
        // No update is planned while a keyset is lost, so this needs no mark.
        try await PendingChange(nil, of: name, in: repository).run(writing: keys) {
            for keyset in keysets { try await held.restore(keyset, to: secrets, progress: context.console.line) }
        }
        context.console.line()
        context.console.line(
            "To publish it, and restore what else is missing, run: kopslite update cluster \(name) --yes"
        )
    }
}
