// SPDX-License-Identifier: Apache-2.0
package import ClusterState
package import Foundation
package import StateStore

/// The sealed copy of a cluster's specs and keys in its store, which control planes keep and pass on to a second store.
package struct RecoveryCopy {
    /// How many copies are tried beside the one that the receipt names; a store has one, unless somebody has added junk.
    private static let candidateLimit = 8

    private let repository: ClusterRepository
    private let layout: ClusterLayout

    package init(of cluster: String, in repository: ClusterRepository) {
        self.repository = repository
        layout = ClusterLayout(clusterName: cluster)
    }

    private var store: any StateStore { repository.store }

    /// Writes a new copy, unless the current one is whole and of a given generation; returns a warning if that fails.
    package func renew(unlessOf generation: Int? = nil, now: Date) async -> String? {
        do {
            let former = try await RecoveryCopyName.all(of: layout, in: store)
            if let generation, former.last?.generation == generation, try await flaw(of: former.last) == nil {
                return nil
            }
            guard try await repository.generations(of: layout.clusterName).head() != nil else { return nil }
            // The name has to grow even if this clock is behind that of the last operator.
            let times = [try await receipt()?.name.time, try await newest()?.time].compactMap(\.self)
            let least = Date(timeIntervalSince1970: Double((times.max() ?? 0) + 1))
            let view = try await repository.pinned(layout.clusterName)
            // A recovery would sign what an update refuses.
            if let failure = try await ReplayCheck(of: layout.clusterName, in: view).failureOfSecrets() {
                throw failure
            }
            let state = try await SavedState(of: layout.clusterName, in: view, now: max(now, least))
            var bytes: [UInt8] = []
            try await file(named: "").write(state, pieces: { _ in }, to: { bytes += $0 })
            guard bytes.count <= StoredObject.sizeLimit else {
                throw CommandFailure("with the add-ons it is larger than \(StoredObject.sizeLimit >> 20) MiB")
            }
            try await store.write(bytes, to: layout.recoveryCopy("\(state.name)"), when: .always)
            let receipt = RecoveryReceipt(for: bytes, named: state.name)
            try await store.write(receipt.encoded(), to: layout.recoveryReceipt(), when: .always)
            // They were listed before the head was read, so none is that of a later update.
            for name in former where name != state.name {
                try await store.remove(layout.recoveryCopy("\(name)"), when: .always)
            }
            return nil
        } catch {
            return
                "the copy of the specs and keys for a recovery is outdated, until the next update with --yes writes it: "
                + CommandFailure.reason(of: error)
        }
    }

    /// Makes the next copy later than one that is elsewhere, by a receipt that confirms no copy.
    package func countOn(from name: RecoveryCopyName) async throws {
        let receipt = RecoveryReceipt(for: [], named: name)
        try await store.write(receipt.encoded(), to: layout.recoveryReceipt(), when: .always)
    }

    /// The newest copy that opens and is what its name says; `nil` if the store has none.
    package func newest() async throws -> SavedState? {
        var names = Set(try await RecoveryCopyName.all(of: layout, in: store).suffix(Self.candidateLimit))
        if let named = try await receipt()?.name { names.insert(named) }
        for name in names.sorted(by: >) {
            guard let bytes = try await read(name) else { continue }
            if case .success(let state) = try await open(bytes, named: name) { return state }
        }
        return nil
    }

    /// Why the newest copy is of no use, or why control planes do not take it; `nil` if all is well, or there is none.
    package func flaw() async throws -> String? {
        try await flaw(of: RecoveryCopyName.all(of: layout, in: store).last)
    }

    private func flaw(of newest: RecoveryCopyName?) async throws -> String? {
        let receipt = try await receipt()
        guard let name = newest, let bytes = try await read(name) else {
            return try (newest ?? receipt?.name).map { "\(try layout.recoveryCopy("\($0)")) is missing" }
        }
        if case .failure(let flaw) = try await open(bytes, named: name) { return "\(flaw)" }
        guard receipt == RecoveryReceipt(for: bytes, named: name) else {
            return "\(try layout.recoveryReceipt()) does not confirm the copy \(name) of the specs and keys"
        }
        return nil
    }

    /// Whether control planes are offered a copy of a generation, as far as that shows without downloading it.
    package func isOffered(of generation: Int) async throws -> Bool {
        guard let name = try await receipt()?.name, name.generation >= generation else { return false }
        return try await RecoveryCopyName.all(of: layout, in: store).contains(name)
    }

    private func receipt() async throws -> RecoveryReceipt? {
        try await RecoveryReceipt.read(of: layout, in: store).receipt
    }

    private func read(_ name: RecoveryCopyName) async throws -> [UInt8]? {
        try await store.readUnlessOversized(layout.recoveryCopy("\(name)"))?.bytes
    }

    private func open(_ bytes: [UInt8], named name: RecoveryCopyName) async throws -> Result<SavedState, CommandFailure>
    {
        let key = try layout.recoveryCopy("\(name)")
        let file = try await file(named: "\(key)")
        let state: SavedState
        do { state = try await file.read(bytes) } catch {
            return .failure(CommandFailure("\(key) cannot be opened with this keyring"))
        }
        if let distrusted = try file.distrustedKey(of: bytes) {
            return .failure(CommandFailure("\(key) is sealed with the distrusted key \(distrusted)"))
        }
        return state.name == name
            ? .success(state) : .failure(CommandFailure("\(key) is the copy \(state.name) under another name"))
    }

    private func file(named name: String) async throws -> BackupFile {
        BackupFile(name, with: try await repository.keyringPlace(of: layout.clusterName).existing())
    }
}
