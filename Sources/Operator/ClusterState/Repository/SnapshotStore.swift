// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import EtcdRecords
import KubeAPI
import StateStore

/// A view for a command that only looks, which asks a store for no object of a cluster twice.
///
/// The checks of such a command read the same few dozen objects one after the other. ``readAhead()`` fetches them in five
/// rounds instead, in the order that the checks rely on. It infers nothing: what it has not read is read when it is needed.
actor SnapshotStore: StateStore {
    nonisolated let base: any StateStore
    nonisolated let cluster: String
    /// What the operator's machine knew before the first read; what another command adds would look like a rollback.
    nonisolated let known: (memory: OperatorFiles.Memory, sightings: Sightings)
    /// `nil` for an object that was found missing.
    private var objects: [StoreKey: StoredObject?] = [:]
    private var listings: [StoreKey: [StoreKey]] = [:]
    private var shallowListings: [StoreKey: StoreChildren] = [:]
    private var hasWritten = false
    private nonisolated var layout: ClusterLayout { ClusterLayout(clusterName: cluster) }

    init(_ base: any StateStore, cluster: String, known: (OperatorFiles.Memory, Sightings)) {
        (self.base, self.cluster, self.known) = (base, cluster, known)
    }

    nonisolated var url: String { base.url }

    func read(_ key: StoreKey) async throws -> StoredObject? {
        guard keeps(key) else { return try await base.read(key) }
        if let known = objects[key] { return known }
        let found = try await base.read(key)
        // Another task may have been faster.
        if let known = objects[key] { return known }
        objects[key] = .some(found)
        return found
    }

    func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        guard keeps(prefix) else { return try await base.list(prefix) }
        if let known = listings[prefix] { return known }
        if let around = listings[try StoreKey(parts: Array(prefix.parts.prefix(2)))] {
            return around.filter { $0 != prefix && $0.parts.starts(with: prefix.parts) }
        }
        let found = try await base.list(prefix)
        listings[prefix] = found
        return found
    }

    func children(of prefix: StoreKey) async throws -> StoreChildren {
        guard keeps(prefix) else { return try await base.children(of: prefix) }
        if let known = shallowListings[prefix] { return known }
        let found = try await base.children(of: prefix)
        shallowListings[prefix] = found
        return found
    }

    @discardableResult
    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        hasWritten = true
        return try await base.write(bytes, to: key, when: condition)
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        hasWritten = true
        try await base.remove(key, when: condition)
    }

    /// The mark of an unfinished change has to be looked for after the objects that it is about.
    private func keeps(_ key: StoreKey) -> Bool {
        !hasWritten && key.parts.count > 1 && key.parts[0] == cluster && key.parts[1] != "jobs"
    }

    /// Reports come before the head and the head before the specs, since an update in between would look like a rollback.
    ///
    /// For the same reason, etcd's records come after the reports of machines, and before all else of etcd.
    nonisolated func readAhead() async throws {
        _ = try await read(list(layout.statuses()).filter { $0.parts.last?.hasSuffix(".json") == true })
        // Nothing is verified here, so the head and the manifest only tell what is likely to be asked for.
        let head = try await read(layout.head()).flatMap { try? JSONValue(parsing: $0.bytes) }
        let number = head?["generation"]?.wholeNumber ?? 0
        let records = try EtcdClusterConfig.names.map(layout.etcdIdentity)
        async let first = read(records + [layout.manifest(number), layout.endpoints()])
        async let generations = children(of: layout.generations())
        let folders = try ["spec", "applied", "pki", "private", "etcd", "join", "admission", "agents"].map {
            try StoreKey(parts: [cluster, $0])
        }
        let listed = try await folders.concurrentMap(width: width) { try await self.list($0) }.joined()
        let manifest = try await first[layout.manifest(number)].flatMap { try? JSONValue(parsing: $0.bytes) }
        let published = try (manifest?["objects"]?.object ?? [:]).keys.map { try layout.object($0, in: number) }
        let earlier = try await generations.folders.compactMap { Int($0) }.filter { $0 < number }.sorted().suffix(3)
        let small = listed.filter {
            !["join", "admission", "agents"].contains($0.parts[1]) && !$0.parts.contains("backups")
        }
        _ = try await read(Array(Set(small + published + earlier.map(layout.manifest) + optional())))
    }

    /// The objects that checks ask for whether or not a cluster has them.
    private nonisolated func optional() throws -> [StoreKey] {
        let registers = try EtcdClusterConfig.names.flatMap { name in
            try [Slot.lease.path, Slot.command.path].map { try layout.etcdRegister(name, $0) }
        }
        return try registers + ReaderKeyList.roles.map { try layout.keyset($0.keyset) } + [
            layout.addresses(), layout.account(), layout.keyring(), layout.trust(), layout.rollout(), layout.takeover(),
        ]
    }
}

extension ClusterRepository {
    var snapshotStore: SnapshotStore? { authenticated.keys.store as? SnapshotStore }

    /// The repository with the store as it is at each read, even if this is a snapshot.
    package var live: ClusterRepository { snapshotStore.map { over($0.base) } ?? self }

    /// The repository behind a new ``SnapshotStore``; whatever waits for a change, or makes one, must not use it.
    package func snapshot(of cluster: String) async throws -> ClusterRepository {
        let live = live
        // A store that does not answer is not waited for twice.
        guard
            try await live.authenticated.base.readUnlessOversized(ClusterLayout(clusterName: cluster).cluster()) != nil
        else { return live }
        do {
            let known = try await (live.memory(of: cluster), live.sightings(of: cluster))
            let view = SnapshotStore(live.authenticated.base, cluster: cluster, known: known)
            try await view.readAhead()
            return over(view)
        } catch let error where !(error is CancellationError) {
            // The check that needs what has failed reads it itself, and knows what the failure means.
            return live
        }
    }

    /// A later snapshot, if this is one.
    package func renewed() async throws -> ClusterRepository {
        guard let snapshotStore else { return self }
        return try await snapshot(of: snapshotStore.cluster)
    }

    private func over(_ store: any StateStore) -> ClusterRepository {
        let view = AuthenticatedStore(store, keys: authenticated.keys.over(store), witness: authenticated.witness)
        return ClusterRepository(store: view, providers: providers)
    }
}
