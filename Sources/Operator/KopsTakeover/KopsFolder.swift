// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import FoundationEssentials
import StateStore

/// A folder in a store that kops has written.
struct KopsFolder: Sendable {
    let store: any StateStore
    var parts: [String] = []

    subscript(path: String) -> KopsFolder {
        KopsFolder(store: store, parts: parts + path.split(separator: "/").map(String.init))
    }

    var key: StoreKey { get throws { try StoreKey(parts: parts) } }

    /// Without the store's options, for messages.
    var place: String { ([String(store.url.prefix { $0 != "?" })] + parts).joined(separator: "/") }
    var url: String { place + store.url.drop { $0 != "?" } }

    func bytes() async throws -> [UInt8]? { try await store.read(key)?.bytes }

    /// The object as JSON; `nil` if there is none.
    func decoded<Value: Decodable>(as type: Value.Type) async throws -> Value? {
        guard let bytes = try await bytes() else { return nil }
        do { return try JSONDecoder().decodeBounded(type, from: bytes) } catch {
            throw CommandFailure("\(place) is damaged", remedy: "delete it, and try again")
        }
    }

    /// Throws unless objects can be written and removed below it.
    func proveWritable() async throws {
        try await self["probe"].write([])
        try await store.remove(self["probe"].key, when: .always)
    }

    /// The paths below it, at any depth.
    func paths() async throws -> [String] {
        try await store.list(key).map { $0.parts.dropFirst(parts.count).joined(separator: "/") }
    }

    func write(_ bytes: [UInt8]) async throws { try await store.write(bytes, to: key, when: .always) }

    /// Removes all that is below it.
    func clear() async throws {
        for key in try await store.list(key) { try await store.remove(key, when: .always) }
    }
}
