// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
package import PKI
import StateStore

extension KeysetChange {
    /// The ID of the keypair that the interrupted command has added; if there is none, notes how to recognize it.
    package func addedEarlier(isPrimary: Bool) async throws -> String? {
        var keyset: Keyset?
        do {
            keyset = try await repository.secrets(of: cluster.name).keyset(name).keyset
        } catch KeyringError.unmade {
        } catch let failure as Failure where ["keyset-lost", "keyset-missing"].contains(failure.code) {}
        let revision = keyset.map { $0.revision ?? 0 }
        if let revision, command?.goals[name] == "\(revision)" { return keyset?.pairs.last?.id }
        command?.goals[name] = "\(revision.map { $0 + (isPrimary ? 2 : 1) } ?? 0)"
        return nil
    }

    /// Adds a keypair; a primary one signs at once, which is safe only before the first update.
    package func add(_ pair: Keyset.Pair, isPrimary: Bool) async throws {
        guard isPrimary else { return try await apply([.create(pair)]) }
        guard pair.privateKey != nil else {
            throw CommandFailure("a primary keypair needs its private key", remedy: "pass --key")
        }
        _ = try await repository.keyringPlace(of: cluster.name).create(now: now)
        let secrets = try await repository.secrets(of: cluster.name)
        if secrets.revisions[name] == nil {
            try refuseDuringTakeover()
            return try await write(Keyset(name: name, primary: pair.id, pairs: [pair]), to: secrets, when: .absent)
        }
        if !isForced, try await CurrentConfiguration(of: cluster.name, in: repository) != nil {
            throw CommandFailure(
                "the machines of \(cluster.name) do not trust the new keypair yet",
                remedy: "leave out --primary, update the cluster, and then promote it; or pass --force"
            )
        }
        try await apply([.create(pair), .promote(pair.id)])
    }

    /// The IDs of the trusted keypairs before the one that signs, and of those after it that could sign.
    package func neighbours() async throws -> (older: [String], newer: [String]) {
        let keyset = try await repository.secrets(of: cluster.name).keyset(name).keyset
        let older = keyset.trustedPairs.prefix { $0.id != keyset.primary }
        return (
            older.map(\.id), keyset.trustedPairs.dropFirst(older.count + 1).filter { $0.privateKey != nil }.map(\.id)
        )
    }
}
