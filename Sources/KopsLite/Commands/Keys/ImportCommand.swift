// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import Core
import PKI
import StateStore

struct ImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Restore what the state store has lost.",
        subcommands: [ImportKeypairCommand.self]
    )
}

struct ImportKeypairCommand: SessionCommand {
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

    func run(in session: Session) async throws {
        if let unknown = keysets.first(where: { !KeysetName.controlPlane.contains($0) }) {
            throw CommandFailure(
                "there is no keyset \(unknown)",
                remedy: "keysets: \(KeysetName.controlPlane.joined(separator: ", "))"
            )
        }
        let repository = try state.repository(in: session)
        let cluster = try await repository.existing(try nameOption.resolve(nil, in: session))
        let name = cluster.metadata.name
        let secrets = try await repository.secrets(of: name)
        guard try await !secrets.isForeign() else {
            throw KeyringError.damaged(reason: "the secrets of \(name) are sealed to a different keyring")
        }
        let held: MachineKeysets
        if let from {
            held = try await MachineKeysets(of: from, in: name, on: try session.cloud(cluster.spec.cloudProvider))
        } else {
            let file = input.filename ?? "-"
            held = try MachineKeysets(bytes: try session.readFile(file), origin: file)
        }
        for keyset in keysets { try await bring(keyset, from: held, to: secrets, session.console) }
        session.console.line()
        session.console.line(
            "To publish it, and restore what else is missing, run: kopslite update cluster \(name) --yes"
        )
    }

    private func bring(
        _ name: String,
        from held: MachineKeysets,
        to secrets: ClusterSecrets,
        _ console: Console
    ) async throws {
        do {
            _ = try await secrets.keyset(name)
            return console.line("Unchanged keypair \(name)")
        } catch let failure as Failure where ["keyset-lost", "keyset-missing"].contains(failure.code) {}
        let place = try secrets.layout.secret(name, for: .controlPlane)
        let there = try await secrets.store.read(place).map { WriteCondition.version($0.version) } ?? .absent
        let usage = KeysetUsage(store: secrets.store, layout: secrets.layout)
        let keyset = try held.keyset(
            name,
            published: try await usage.publicPart(of: name),
            revision: secrets.revisions[name] ?? 0,
            of: secrets.layout.clusterName
        )
        try await secrets.write(keyset, when: there)
        for pair in keyset.pairs where pair.privateKey == nil && pair.isDistrusted != true {
            console.line(
                "Keypair \(pair.id) of \(name) stays trusted but cannot sign: \(held.origin) does not have its"
                    + " private key"
            )
        }
        console.line("Imported keypair \(name)/\(keyset.primary)")
    }
}
