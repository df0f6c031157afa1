// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Foundation
import Keys
import PKI
import StateStore

struct GetKeypairs: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "keypairs",
        abstract: "Show the keypairs of every keyset, and which machines have applied the last change.",
        aliases: ["keypair"]
    )

    @Argument(help: "The cluster's name, or the keysets to show.")
    var names: [String] = []
    @Flag(help: "Show distrusted keypairs too, which is the default unless the program is called kops.")
    var distrusted = false
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func run(in context: CommandContext) async throws {
        let clusterName = names.first { $0.contains(".") }
        let keysets = names.filter { $0 != clusterName }.map { KopsKeypair.keysets[$0] ?? $0 }
        if let unknown = keysets.first(where: { !KeysetChange.names.contains($0) }) {
            throw CommandFailure(
                "there is no keyset \(unknown)",
                remedy: "existing keysets: \(KeysetChange.names.joined(separator: ", "))"
            )
        }
        let name = try nameOption.resolve(clusterName, in: context)
        let repository = try await state.repository(in: context).snapshot(of: name)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
        let secrets = try await repository.secrets(of: cluster.name)
        if context.dialect == .kops || output != .table {
            var pairs: [KopsKeypair] = []
            for name in KeysetName.controlPlane where keysets.isEmpty || keysets.contains(name) {
                let keyset = try await secrets.keyset(name).keyset
                pairs += try (distrusted || context.dialect != .kops ? keyset.pairs : keyset.trustedPairs).map {
                    try KopsKeypair($0, in: keyset, as: context.dialect)
                }
            }
            guard output == .table else {
                return try ObjectPrinter(in: context).value(pairs, format: output)
            }
            return context.console.output(KopsKeypair.table(of: pairs, showsDistrust: distrusted).text)
        }
        var rows: [[String]] = []
        for name in KeysetName.controlPlane {
            let keyset = try await secrets.keyset(name).keyset
            rows += keyset.pairs.map { pair in
                let until = (try? CertificateInspector.inspect(pem: pair.certificate).notAfter).map {
                    $0.formatted(.iso8601)
                }
                return [name, pair.id, Self.state(of: pair, in: keyset), until ?? "-"]
            }
        }
        rows += secrets.keyring.signing.map { [KeysetChange.signing, $0.id, "signs", $0.notAfter] }
        if let recovery = secrets.keyring.recovery { rows.append(["recovery", recovery.id, "trusted", "-"]) }
        for reader in SecretReader.allCases {
            rows += secrets.keyring.keys(of: reader).map {
                [reader.keyset, $0.id, $0.id == secrets.keyring.pending ? "trusted" : "opens", "-"]
            }
        }
        rows.removeAll { !keysets.isEmpty && !keysets.contains($0[0]) }
        context.console.output(Table(["KEYSET", "ID", "STATE", "EXPIRES"], rows: rows, isSorted: false).text)
        if let progress = try await FollowProgress(of: cluster, in: repository) {
            context.console.output("\n" + progress.text)
        }
    }

    private static func state(of pair: Keyset.Pair, in keyset: Keyset) -> String {
        if pair.isDistrusted == true { return "distrusted" }
        return pair.id == keyset.primary ? "signs" : "trusted"
    }
}
