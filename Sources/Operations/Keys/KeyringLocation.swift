// SPDX-License-Identifier: Apache-2.0
import Foundation
package import StateStore

/// Where operators keep a cluster's keyring: in a file, or in the part of the store that only they can read.
package struct KeyringLocation: Sendable {
    /// A file, or a directory with one `<cluster>.keyring.json` per cluster; `nil` for the store.
    let file: String?
    let store: any StateStore
    let layout: ClusterLayout

    /// A keyring, and the version that a change replaces.
    struct Found {
        var keyring: Keyring
        var version: ObjectVersion?
    }

    /// The location, for messages.
    var description: String {
        get throws { try path ?? "\(store.url)/\(layout.keyring())" }
    }

    /// The keyring; `nil` if the cluster has none yet.
    ///
    /// - Throws: ``KeyringError/missing(cluster:place:)`` if the cluster has one that is not here.
    func load() async throws -> Found? {
        if let found = try await read() { return found }
        guard try await !isBeforeFirstUpdate() else { return nil }
        // It may have been created since the first read.
        if let found = try await read() { return found }
        throw KeyringError.missing(cluster: layout.clusterName, place: try description)
    }

    /// Whether the store has only the cluster's specs; the keyring is created right after them.
    func isBeforeFirstUpdate() async throws -> Bool {
        try await store.list(layout.root()).allSatisfy { $0.parts.dropFirst().first == "spec" }
    }

    /// The keyring if it is at hand; commands that only show something work without it.
    func available() async throws -> Keyring? {
        do {
            return try await read()?.keyring
        } catch is KeyringError {
            return nil
        } catch StoreError.refused {
            return nil
        }
    }

    private func read() async throws -> Found? {
        if let path {
            return try PrivateFile(path).read().map { bytes in
                Found(keyring: try Keyring(decoding: bytes, for: layout.clusterName), version: nil)
            }
        }
        return try await store.read(layout.keyring()).map { object in
            Found(keyring: try Keyring(decoding: object.bytes, for: layout.clusterName), version: object.version)
        }
    }

    /// The keyring of a cluster that must have one.
    ///
    /// - Throws: ``KeyringError/missing(cluster:place:)``, ``KeyringError/unmade(cluster:)``.
    package func existing() async throws -> Keyring {
        guard let found = try await load() else { throw KeyringError.unmade(cluster: layout.clusterName) }
        return found.keyring
    }

    /// Creates the keyring if there is none; if two operators do so at once, the first one's is used.
    func create(now: Date) async throws -> Keyring {
        if let found = try await load() { return found.keyring }
        let keyring = Keyring(cluster: layout.clusterName, notAfter: now.addingTimeInterval(Self.lifetime))
        do {
            try await save(keyring, over: nil)
        } catch StoreError.conflict {
            return try await existing()
        }
        return keyring
    }

    /// Replaces the keyring that was found.
    ///
    /// - Throws: ``StoreError/conflict(key:expected:found:)`` if somebody else has changed it in the meantime.
    func save(_ keyring: Keyring, over found: Found?) async throws {
        if let path { return try PrivateFile(path).write(try keyring.encoded(), isNew: found == nil) }
        try await store.write(
            try keyring.encoded(),
            to: layout.keyring(),
            when: found?.version.map { .version($0) } ?? .absent
        )
    }

    /// Ten years, like the CAs.
    static let lifetime: TimeInterval = 10 * 365 * 86400

    private var path: String? {
        guard let file else { return nil }
        var isDirectory: ObjCBool = false
        guard FileManager.default.fileExists(atPath: file, isDirectory: &isDirectory), isDirectory.boolValue else {
            return file
        }
        return "\(file)/\(layout.clusterName).keyring.json"
    }
}
