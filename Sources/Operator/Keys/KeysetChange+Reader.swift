// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
package import StateStore

/// The rotation of reader keys. Only new machines get a role's new key: nothing that the old one opens may carry it.
///
/// In each step the keyring changes after the store, which is readable with either state of it in between.
extension KeysetChange {
    /// Adds a key, and returns its ID.
    package func createKey(of reader: SecretReader) async throws -> String {
        try await rotate(reader) { keyring in
            if reader != .node { try refuseUnfinished(keyring, reader) }
            let key = try keyring.nextKey(of: reader)
            keyring.readers.append(key)
            if reader == .controlPlane { keyring.pending = key.id }
        } rewriting: { keyring, change in
            // The operators' key is random, so nothing may depend on it before the keyring has it.
            guard reader != .admin else { return }
            try await ReaderKeyRetirement(in: repository).reseal(for: reader, to: keyring, as: change)
        }
        return try await repository.keyringPlace(of: cluster.name).existing().key(of: reader).id
    }

    /// Lets the control plane write with its new key, which all of its machines must have.
    package func promoteControlPlaneKey(_ id: String?) async throws {
        try requireEveryControlPlane()
        try await rotate(.controlPlane) { keyring in
            guard let pending = keyring.pending, id ?? pending == pending else {
                throw CommandFailure(
                    "\(name) has no new key\(id.map { " \($0)" } ?? "") to promote",
                    remedy: "list the keys with kopslite get keypairs \(cluster.name)"
                )
            }
            var future = keyring
            for key in keyring.keys(of: .controlPlane).dropLast() { future.retire(key) }
            let controlPlanes = cluster.machines.filter { $0.role == .controlPlane }.map(\.name)
            let holders = try await repository.machines(of: cluster, unknownTo: future).filter(controlPlanes.contains)
            try requireReplacement(of: holders, which: "may not have key \(pending)")
            keyring.pending = nil
        }
    }

    /// Throws if there are machines that only a replacement gives new keys.
    private func requireReplacement(of machines: [String], which problem: String) throws {
        guard let first = machines.first else { return }
        throw CommandFailure(
            "these machines \(problem): \(machines.joined(separator: ", "))",
            remedy: "replace them one at a time: kopslite delete instance \(first) --name \(cluster.name);"
                + " kopslite update cluster \(cluster.name) --yes; on bare metal, run nodeup reset and enroll each again"
        )
    }

    /// Revokes a key; a role's takes the machine keys with it that were issued with it or by it.
    package func distrustKey(_ id: String, of reader: SecretReader) async throws {
        if reader == .controlPlane { try requireEveryControlPlane() }
        var retired: ReaderKey?
        try await rotate(reader) { keyring in
            let key = try olderKey(id, of: reader, in: keyring)
            retired = key
            keyring.retire(key)
            if reader == .controlPlane || reader == .node && !isForced {
                let holders = try await repository.machines(of: cluster, unknownTo: keyring)
                try requireReplacement(of: holders, which: "may still have key \(id)")
            }
        } rewriting: { keyring, change in
            let retirement = ReaderKeyRetirement(in: repository)
            try await retirement.reseal(for: reader, to: keyring, as: change)
            if let retired { try await retirement.replaceCodes(of: retired, by: keyring) }
        }
    }

    private func olderKey(_ id: String, of reader: SecretReader, in keyring: Keyring) throws -> ReaderKey {
        let older = keyring.keys(of: reader).dropLast()
        guard let key = older.first(where: { $0.id == id }) else {
            throw CommandFailure(
                "\(id) is not an older key of \(name)",
                remedy: older.isEmpty
                    ? "create a newer one first with kopslite create keypair \(name) --name \(cluster.name)"
                    : "older keys: \(older.map(\.id).joined(separator: ", "))"
            )
        }
        guard reader != .controlPlane || keyring.pending == nil else {
            throw CommandFailure(
                "the control plane still writes with \(id)",
                remedy: "promote its successor first with kopslite promote keypair \(name) --name \(cluster.name)"
            )
        }
        return key
    }

    private func refuseUnfinished(_ keyring: Keyring, _ reader: SecretReader) throws {
        guard keyring.requiresCodes == true, keyring.requiresMachineKeys == true else {
            throw CommandFailure(
                "\(name) cannot be rotated while \(cluster.name) has machines or objects of an older release",
                remedy: "follow the warnings of kopslite update cluster \(cluster.name) --yes"
            )
        }
        guard let older = keyring.keys(of: reader).dropLast().first else { return }
        throw CommandFailure(
            "the last rotation of \(name) is not finished",
            remedy: "finish it with kopslite distrust keypair \(name) \(older.id) --name \(cluster.name)"
        )
    }

    /// Not even `--force` lets members of etcd disagree on which records are authentic.
    private func requireEveryControlPlane() throws {
        guard !isForced else {
            throw CommandFailure(
                "--force is not valid for this step of \(name), since a machine left behind could not read etcd's records",
                remedy: "leave it out, and repair or replace the machines that hold it up"
            )
        }
        for group in cluster.groups where group.spec.role.role == .controlPlane {
            guard !cluster.machines.contains(where: { $0.group == group.metadata.name }) else { continue }
            throw CommandFailure(
                "no machine of instance group \(group.metadata.name) is known, so one may be unaccounted for",
                remedy: "see why with kopslite validate cluster \(cluster.name)"
            )
        }
    }

    private func rotate(
        _ reader: SecretReader,
        _ change: (inout Keyring) async throws -> Void,
        rewriting rewrite: (Keyring, PendingChange) async throws -> Void = { _, _ in }
    ) async throws {
        guard let command else { throw CommandFailure("\(name) is only changed by a command") }
        func state(of keyring: Keyring) -> String { "\(keyring.keys(of: reader).map(\.id)) \(keyring.pending ?? "")" }
        // Sealing an old copy again would make it look new.
        let standing = try await repository.standing(of: cluster.name)
        if let fault = standing.fault, !standing.isOnlyClaimedByWorkers { throw fault }
        if let replayed = try await ReplayCheck(of: cluster.name, in: repository).failure() { throw replayed }
        if command.goals[name] != state(of: try await repository.currentKeyring(of: cluster.name)) {
            try await applyToKeyring { keyring in
                let recovery = reader == .admin ? try RecoveryKeyring(at: recoveryFile, of: keyring) : nil
                try await change(&keyring)
                command.goals[name] = state(of: keyring)
                try await command.begin()
                try await rewrite(keyring, command.change)
                try recovery?.adoptReaders(of: keyring)
            }
        }
        guard reader != .admin else { return }
        let keyring = try await repository.keyringPlace(of: cluster.name).existing()
        try await ReaderKeyList(reader: reader, store: repository.store, keyring: keyring).publish()
    }
}
