// SPDX-License-Identifier: Apache-2.0
package import ClusterState
import NodeAPI
import StateStore

/// One command that changes keys, which a repetition finishes without doubling anything.
package final class KeyCommand {
    let change: PendingChange
    private let line: String
    private let layout: ClusterLayout
    /// What each keyset is like once the command has changed it.
    var goals: [String: String]
    /// A repetition inherits `--force`, unless something has been published since, as beside an old copy of the mark.
    package let isForced: Bool

    /// `words` are the command's arguments, such as `create keypair all`.
    package init(_ words: [String], isForced: Bool, of cluster: String, in repository: ClusterRepository) async throws {
        line = (["kopslite"] + words + ["--name", cluster]).joined(separator: " ")
        layout = ClusterLayout(clusterName: cluster)
        change = try await PendingChange(line, of: cluster, in: repository)
        goals = change.unfinished?.goals ?? [:]
        let head = try await repository.store.read(layout.head())?.version.text ?? ""
        self.isForced = isForced || goals["--force"] == head
        goals["--force"] = self.isForced ? head : nil
    }

    package var isResumed: Bool { change.unfinished != nil }

    func begin() async throws { try await change.begin(finishedBy: line, goals: goals) }

    /// Runs the command's changes of some keysets.
    package func run(on keysets: [KeysetChange], _ body: () async throws -> Void) async throws {
        let keys = try keysets.flatMap { [try layout.keyset($0.name), try layout.secret($0.name, for: .controlPlane)] }
        try await change.run(writing: keys) {
            try await body()
            // The interrupted command may have written everything, or only the sealed part of a keyset.
            guard isResumed else { return }
            try await begin()
            for keyset in keysets where KeysetName.controlPlane.contains(keyset.name) {
                let secrets = try await keyset.repository.secrets(of: layout.clusterName)
                try await secrets.publish(secrets.keyset(keyset.name).keyset)
            }
        }
    }
}
