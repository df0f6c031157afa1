// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import StateStore

/// The rotation of the workers' reader key, which only new machines get: nothing that the old key opens may carry it.
extension KeysetChange {
    /// Adds a key for the workers that are launched from now on, and returns its ID.
    package func createReaderKey() async throws -> String {
        var id = ""
        try await rotate { keyring in
            let key = try keyring.nextKey(of: .node)
            keyring.readers.append(key)
            id = key.id
        }
        return id
    }

    /// Revokes a key, and with it the machine keys of the workers that have it.
    package func distrustReaderKey(_ id: String) async throws {
        try await rotate { keyring in
            let older = keyring.readers.filter { $0.reader == .node }.dropLast().map(\.id)
            guard older.contains(id) else {
                throw CommandFailure(
                    "\(id) is not an older key of \(name)",
                    remedy: older.isEmpty
                        ? "create a newer one first with kopslite create keypair \(name) --name \(cluster.name)"
                        : "older keys: \(older.joined(separator: ", "))"
                )
            }
            keyring.readers.removeAll { $0.id == id }
            let holders = isForced ? [] : try await repository.machines(of: cluster, unknownTo: keyring)
            try MachineReplacement(of: holders, in: cluster.name)?.refuse("may still have key \(id)")
        }
    }

    private func rotate(_ change: (inout Keyring) async throws -> Void) async throws {
        // Sealing an old copy again would make it look new.
        let standing = try await repository.standing(of: cluster.name)
        if let fault = standing.fault, !standing.isOnlyClaimedByWorkers { throw fault }
        if let replayed = try await ReplayCheck(of: cluster.name, in: repository).failure() { throw replayed }
        try await applyToKeyring { keyring in
            try await change(&keyring)
            try await repository.superseding(in: cluster.name) { try await reseal(to: keyring) }
        }
        try await NodeReaderKeys(store: repository.store, keyring: repository.keyringPlace(of: cluster.name).existing())
            .publish()
    }

    private func reseal(to keyring: Keyring) async throws {
        let secrets = SecretStore(store: repository.store, layout: ClusterLayout(clusterName: cluster.name))
        for name in try await secrets.names(for: .node) {
            guard let found = try await secrets.read(name, of: .node, with: keyring.key(of: .admin)) else { continue }
            try await secrets.write(found.bytes, as: name, for: .node, keyring: keyring, when: .version(found.version))
        }
    }
}
