// SPDX-License-Identifier: Apache-2.0
import Core
import ObjectStores
import StateStore
import Synchronization

/// One client for a store that may hang: it keeps its credentials, and gives each request a short deadline.
final class StoreConnection: StateStore {
    /// Long enough for the client to lose a connection, which takes 5 s, and try again.
    static let deadline = Duration.seconds(8)
    /// How long requests fail at once after one has missed its deadline, so that a pass waits only once; both
    /// together are shorter than a lease.
    static let pause = Duration.seconds(15)

    let url: String
    private let open: @Sendable () throws -> any StateStore
    private let clock: any Clock<Duration>
    private let now: @Sendable () -> Duration
    private let state = Mutex<(client: (any StateStore)?, pausedUntil: Duration)>((nil, .zero))

    init(url: String, clock: any Clock<Duration>, open: @escaping @Sendable () throws -> any StateStore) {
        self.url = url
        self.clock = clock
        self.open = open
        now = clock.stopwatch()
    }

    private static let connections = Mutex<[String: StoreConnection]>([:])

    /// The process's connection to a store; a directory needs none, and its system calls cannot be cancelled.
    static func shared(_ url: String) throws -> any StateStore {
        if url.hasPrefix("file:") { return try openStore(url) }
        return try connections.withLock { connections in
            let connection =
                try connections[url]
                ?? StoreConnection(url: openStore(url).url, clock: ContinuousClock()) { try openStore(url) }
            connections[url] = connection
            return connection
        }
    }

    func read(_ key: StoreKey) async throws -> StoredObject? { try await request(key) { try await $0.read(key) } }
    func list(_ prefix: StoreKey) async throws -> [StoreKey] { try await request(prefix) { try await $0.list(prefix) } }

    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        try await request(key) { try await $0.write(bytes, to: key, when: condition) }
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await request(key) { try await $0.remove(key, when: condition) }
    }

    private var silence: StoreError {
        .unavailable(url: url, reason: "it did not answer within \(Self.deadline.components.seconds) s")
    }

    private func request<Value: Sendable>(
        _ key: StoreKey,
        _ body: @escaping @Sendable (any StateStore) async throws -> Value
    ) async throws -> Value {
        guard now() >= state.withLock(\.pausedUntil) else { throw silence }
        let client = try state.withLock { state in
            let client = try state.client ?? open()
            state.client = client
            return client
        }
        do {
            let mayBeLarge = key.isOfBackups || key.parts.contains("objects")
            return try await mayBeLarge ? body(client) : withDeadline { try await body(client) }
        } catch StoreError.refused(let refusal) {
            // The next client looks for new credentials.
            state.withLock { $0.client = nil }
            throw StoreError.refused(refusal)
        }
    }

    private func withDeadline<Value: Sendable>(
        _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await withThrowingTaskGroup(of: Value.self) { group in
            group.addTask(operation: body)
            group.addTask { [self] in
                try await clock.sleep(for: Self.deadline)
                state.withLock { $0.pausedUntil = now() + Self.pause }
                throw silence
            }
            defer { group.cancelAll() }
            guard let value = try await group.next() else { throw silence }
            return value
        }
    }
}

extension StoreKey {
    /// Whether it is below `etcd/<name>/backups`, where objects may be large.
    var isOfBackups: Bool { parts.count > 3 && parts[1] == "etcd" && parts[3] == "backups" }
}
