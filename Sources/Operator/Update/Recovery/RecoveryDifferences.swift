// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Etcd
import StateStore

/// What a recovery would bring back or undo, and an operator therefore has to confirm.
struct RecoveryDifferences {
    /// What is recovered.
    let state: SavedState
    /// The objects that the store gets.
    let entries: [StoreKey: [UInt8]]
    let cluster: String
    let repository: ClusterRepository

    /// The changes that the machines have, or may have, and that no copy describes.
    func unknown(to reports: [AgentStatus], isUnconfirmed: Bool) -> [String] {
        let followed = reports.compactMap(\.generation).max()
        if let followed, followed > state.generation {
            return [
                "Machines follow generation \(followed), of which there is no copy. Every change since generation"
                    + " \(state.generation) will be undone, except that of keypairs."
            ]
        }
        guard followed == nil, isUnconfirmed else { return [] }
        return [
            "No machine has said which generation it follows. Any change since generation \(state.generation) will be undone."
        ]
    }

    /// What this computer has seen later, which may have revoked something; a forger can choose any generation.
    func forgotten(isDistrusted: Bool) async throws -> [String] {
        let seen = try await repository.newestKnown(of: cluster)
        let digests = state.objects.mapValues(\.sha256)
        let known = seen?.objects ?? [:]
        // There are none if an earlier recovery has published the same objects again.
        let changed = Set(known.keys).union(digests.keys).filter { known[$0] != digests[$0] }.sorted()
        var lines: [String] = []
        if let seen, seen.generation >= state.generation, !changed.isEmpty {
            lines.append(
                "This computer has seen generation \(seen.generation). Every change since generation \(state.generation)"
                    + " will be undone, so deleted secrets and keys come back. These objects differ:"
            )
            lines += listing(changed, beside: known)
        } else if isDistrusted, !changed.isEmpty {
            lines.append("This computer cannot confirm these objects of it:")
            lines += listing(changed, beside: known)
        }
        if isDistrusted || !lines.isEmpty { lines += secrets }
        let superseded = try await repository.superseded(among: entries, of: cluster)
        guard !superseded.isEmpty else { return lines }
        return lines + ["You have replaced or deleted these, and they come back:"] + superseded.map { "  + \($0)" }
    }

    /// This computer remembers only digests, so specs are shown whole.
    private func listing(_ names: [String], beside known: [String: String]) -> [String] {
        let objects = state.objects
        return names.flatMap { name -> [String] in
            guard let bytes = objects[name] else { return ["  - \(name.onOneLine)"] }
            let heading = "  \(known[name] == nil ? "+" : "~") \(name.onOneLine)"
            guard name.hasPrefix("spec/") else { return [heading] }
            let fields = ObjectDifference(from: [name: Array("{}".utf8)], to: [name: bytes]).lines().dropFirst()
            return ["\(heading), which will be:"] + fields.map { "  \($0)" }
        }
    }

    private var secrets: [String] {
        let prefix = SecretStore.fileName("")
        let files = entries.keys.filter { ProtectedObject(at: $0) == .secret }.compactMap(\.parts.last)
        let names = Set(
            files.filter { $0.hasPrefix(prefix) }.map { $0.dropFirst(prefix.count).dropLast(".json".count) }
        )
        return names.isEmpty
            ? [] : ["The cluster will have these secrets: \(names.sorted().joined(separator: ", "))".onOneLine]
    }
}
