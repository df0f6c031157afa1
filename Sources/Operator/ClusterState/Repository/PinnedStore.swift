// SPDX-License-Identifier: Apache-2.0
import StateStore

/// A view of a store in which what decides a cluster's next generation stays as it was first read.
///
/// So nobody can show an old copy to the code that signs, and the current one to the ``ReplayCheck``. The head and the
/// generations are pinned too, since they are what the check compares with. What machines write is read anew each time.
///
/// What is written through the view is dated by the view's head, so an old head that fools the check leaves an old date.
actor PinnedStore: StateStore {
    private let base: any StateStore
    private let cluster: String
    /// `nil` for an object that was found missing.
    private var objects: [StoreKey: StoredObject?] = [:]
    /// By folder.
    private var listings: [StoreKey: Set<StoreKey>] = [:]
    private var generations: StoreChildren?

    init(_ base: any StateStore, cluster: String) {
        self.base = base
        self.cluster = cluster
    }

    nonisolated var url: String { base.url }

    func read(_ key: StoreKey) async throws -> StoredObject? {
        guard isPinned(key) else { return try await base.read(key) }
        if let known = objects[key] { return known }
        // An object that is kept out of the listing would be used without being checked.
        let isListed = try await listing(around: key)?.contains(key) ?? true
        let found: StoredObject? = if isListed { try await base.read(key) } else { nil }
        // Another task may have been faster.
        if let known = objects[key] { return known }
        pin(found, at: key)
        return found
    }

    /// Among specs and secrets, exactly those that can be read.
    func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        // Nothing is published through a view, and later generations do not belong to its head.
        if prefix.parts == [cluster, "generations"] {
            return generations == StoreChildren() ? [] : try await firstListing(of: prefix).sorted()
        }
        guard let listed = try await listing(around: prefix) else { return try await base.list(prefix) }
        let keys = Array(listed.union(objects.keys)).filter { $0 != prefix && $0.parts.starts(with: prefix.parts) }
        // Reading what is not pinned would say nothing about the next read.
        let readable = try await read(keys.filter { isPinned($0) })
        return keys.filter { !isPinned($0) || readable[$0] != nil }.sorted()
    }

    func children(of prefix: StoreKey) async throws -> StoreChildren {
        guard prefix.parts == [cluster, "generations"], generations != nil || listings[prefix] == nil else {
            return StoreChildren(of: prefix, among: try await list(prefix))
        }
        if let generations { return generations }
        let found = try await base.children(of: prefix)
        generations = generations ?? found
        return generations ?? found
    }

    /// The view shows what it has written, or after a conflict what somebody else has.
    @discardableResult
    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        do {
            let version = try await base.write(bytes, to: key, when: condition)
            pin(StoredObject(bytes: bytes, version: version), at: key)
            return version
        } catch let error as StoreError {
            if case .conflict = error, isPinned(key) { pin(try await base.read(key), at: key) }
            throw error
        }
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await base.remove(key, when: condition)
        pin(nil, at: key)
    }

    /// Whether it is a spec, a keyset, an operator's secret or the note of its deletion.
    static func isSource(_ key: StoreKey) -> Bool {
        key.parts[1] == "spec" || key.parts.count == 4 && ProtectedObject(at: key) == .secret
    }

    /// Whether the store still has the specs, keysets and secrets that the view shows, and no others.
    func isCurrent() async throws -> Bool {
        for folder in try ["spec", "private"].map({ try StoreKey(parts: [cluster, $0]) }) {
            let shown = try await read(list(folder).filter(Self.isSource))
            let stored = try await base.read(base.list(folder).filter(Self.isSource))
            guard shown.mapValues(\.bytes) == stored.mapValues(\.bytes) else { return false }
        }
        return true
    }

    private func pin(_ object: StoredObject?, at key: StoreKey) {
        if isPinned(key) { objects[key] = .some(object) }
    }

    private func isPinned(_ key: StoreKey) -> Bool {
        guard let folder = folder(of: key) else { return false }
        return ["spec", "pki", "head", "generations"].contains(folder) || ProtectedObject(at: key) == .secret
    }

    /// The first listing of all specs, or of all secrets; `nil` for a key that is among neither.
    private func listing(around key: StoreKey) async throws -> Set<StoreKey>? {
        guard let folder = folder(of: key), ["spec", "private"].contains(folder) else { return nil }
        let prefix = try StoreKey(parts: [cluster, folder])
        // The head comes first, since what was read before an update would look like an old copy beside its head.
        if listings[prefix] == nil { _ = try await readUnlessOversized(ClusterLayout(clusterName: cluster).head()) }
        return try await firstListing(of: prefix)
    }

    private func firstListing(of prefix: StoreKey) async throws -> Set<StoreKey> {
        if let known = listings[prefix] { return known }
        let found = Set(try await base.list(prefix))
        if listings[prefix] == nil { listings[prefix] = found }
        return listings[prefix] ?? found
    }

    private func folder(of key: StoreKey) -> String? {
        key.parts.first == cluster ? key.parts.dropFirst().first : nil
    }
}

extension ClusterRepository {
    /// The repository with the store as it is, even if this is a view.
    package var unpinned: ClusterRepository {
        get throws {
            let (keys, witness) = (authenticated.keys, authenticated.witness)
            return try ClusterRepository(reopening: AuthenticatedStore(keys.store, keys: keys, witness: witness))
        }
    }

    /// Whether this view shows the specs, keysets and secrets that the store has at this moment.
    package func isCurrent() async throws -> Bool {
        guard let view = authenticated.base as? PinnedStore else { return true }
        return try await view.isCurrent()
    }

    /// The repository behind a new ``PinnedStore``, for one decision; whatever waits for a change must not use it.
    package func pinned(_ cluster: String) async throws -> ClusterRepository {
        // Until codes are required nothing is authentic, and a copy from before they were added would be rejected.
        guard try await keyringPlace(of: cluster).available()?.requiresCodes == true else { return self }
        let view = PinnedStore(authenticated.base, cluster: cluster)
        return try ClusterRepository(
            reopening: AuthenticatedStore(view, keys: authenticated.keys, witness: authenticated.witness)
        )
    }
}
