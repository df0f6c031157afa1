// SPDX-License-Identifier: Apache-2.0
import StateStore

/// A store that repeats its last answers while this machine's etcd members are idle and the `ChangeMarker` is unchanged.
///
/// Nothing is decided from such answers: a member that makes a pass first ends its idleness.
actor IdleStore: StateStore {
    /// How often the marker is read, and thus how long an operator's command may wait.
    static let pollInterval = Duration.seconds(20)
    /// How long members stay active after a change: long enough to take over an abandoned lease.
    static let settlingTime = Duration.seconds(40)
    /// How long answers are repeated, in case somebody has changed the store without touching the marker.
    static let lifetime = Duration.seconds(660)

    nonisolated let url: String
    private let layout: ClusterLayout
    private let open: @Sendable () throws -> any StateStore
    /// Adds a code to the marker if this machine is the one that creates it.
    private let authenticated: @Sendable (any StateStore) -> any StateStore
    private let now: @Sendable () -> Duration
    private var objects: [StoreKey: (value: StoredObject?, read: Duration)] = [:]
    private var lists: [StoreKey: (value: [StoreKey], read: Duration)] = [:]
    /// Counts invalidations, so that an answer that was under way during one is not kept.
    private var revision = 0
    private var marker: (version: ObjectVersion?, read: Duration)?
    private var changed: Duration
    /// By etcd cluster.
    private var idleMembers: [String: Bool] = [:]

    init(
        url: String,
        layout: ClusterLayout,
        now: @escaping @Sendable () -> Duration,
        authenticated: @escaping @Sendable (any StateStore) -> any StateStore = { $0 },
        open: @escaping @Sendable () throws -> any StateStore
    ) {
        self.url = url
        self.layout = layout
        self.now = now
        self.authenticated = authenticated
        self.open = open
        changed = now()
    }

    /// Whether nothing has changed since well before a member's last pass; reads the marker if that is due.
    func isQuiet(since pass: Duration) async -> Bool {
        if marker.map({ now() - $0.read >= Self.pollInterval }) ?? true {
            let version: ObjectVersion?
            // Without the marker, the members make their passes, which report the store.
            do { version = try await ChangeMarker(store: authenticated(open()), layout: layout).version() } catch {
                version = nil
            }
            if version == nil || version != marker?.version { noteChange() }
            marker = (version, now())
        }
        return pass - changed >= Self.settlingTime
    }

    /// Forgets all answers, and keeps the members active for a while.
    func noteChange() {
        (objects, lists, changed) = ([:], [:], now())
        revision += 1
    }

    func note(_ etcdCluster: String, isIdle: Bool) { idleMembers[etcdCluster] = isIdle }

    func read(_ key: StoreKey) async throws -> StoredObject? {
        if let kept = objects[key], mayRepeat(kept.read) { return kept.value }
        let before = revision
        let object = try await open().read(key)
        // A copy of the marker would hide that it exists.
        if before == revision, !key.isOfBackups, key != (try? layout.changeMarker()) { objects[key] = (object, now()) }
        return object
    }

    func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        if let kept = lists[prefix], mayRepeat(kept.read) { return kept.value }
        let before = revision
        let keys = try await open().list(prefix)
        if before == revision { lists[prefix] = (keys, now()) }
        return keys
    }

    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        defer { forget(key) }
        return try await open().write(bytes, to: key, when: condition)
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        defer { forget(key) }
        try await open().remove(key, when: condition)
    }

    /// If the pipeline is stuck before its etcd steps, nobody reads the marker, and nothing may be repeated.
    private func mayRepeat(_ read: Duration) -> Bool {
        guard let marker, now() - marker.read < Self.pollInterval * 2 else { return false }
        return !idleMembers.isEmpty && idleMembers.values.allSatisfy(\.self) && now() - read < Self.lifetime
    }

    /// Makes the next read of an object reach the store.
    func forget(_ key: StoreKey) {
        objects[key] = nil
        lists = lists.filter { !key.parts.starts(with: $0.key.parts) }
        revision += 1
    }
}
