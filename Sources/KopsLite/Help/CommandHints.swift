// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterState

/// What to type in place of the commands that other tools have.
enum CommandHints {
    private static let remedies = [
        "backup": "use kopslite etcd backup NAME; for a file, use kopslite etcd export NAME --out FILE",
        "get nodes": "use kubectl get nodes, kopslite status NAME, or kopslite get instances --name NAME",
        "restore":
            "use kopslite etcd restore NAME; if the store is lost too, use kopslite recover cluster NAME --from FILE",
        "uninstall":
            "on a machine of init, use kopslite reset; on a worker, nodeup reset; and else kopslite delete cluster NAME",
    ]

    /// For a command line whose command is unknown.
    static func remedy(for arguments: [String]) -> String? {
        remedies[arguments.prefix(2).joined(separator: " ")] ?? remedies[arguments.first ?? ""]
    }

    /// Throws if a cluster's name stands where the word `cluster` belongs.
    static func refuseMissingNoun(in arguments: [String]) throws {
        guard arguments.count > 1, arguments[1].contains("."), !arguments[1].hasPrefix("-"),
            let verb = Root.configuration.subcommands.first(where: { $0._commandName == arguments[0] }),
            verb.configuration.defaultSubcommand == nil,
            verb.configuration.subcommands.contains(where: { $0._commandName == "cluster" })
        else { return }
        throw CommandFailure(
            "the word cluster is missing",
            remedy: "write kopslite \(arguments[0]) cluster \(arguments[1].shellQuoted)"
        )
    }
}
