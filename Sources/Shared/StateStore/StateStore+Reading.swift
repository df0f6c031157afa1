// SPDX-License-Identifier: Apache-2.0
import Core

extension StateStore {
    /// How many requests to make at once; a web server may start a program for each.
    package var width: Int { url.hasPrefix("http") ? 16 : 64 }

    /// Reads many objects concurrently; missing ones are left out.
    ///
    /// - Throws: ``StoreError``; the first failure cancels the other reads.
    public func read(_ keys: [StoreKey]) async throws -> [StoreKey: StoredObject] {
        let objects = try await keys.concurrentMap(width: width) { try await read($0) }
        return zip(keys, objects).reduce(into: [:]) { $0[$1.0] = $1.1 }
    }

    /// For a store that can only list everything below a prefix.
    public func children(of prefix: StoreKey) async throws -> StoreChildren {
        StoreChildren(of: prefix, among: try await list(prefix))
    }
}

/// The names that are directly below a prefix.
public struct StoreChildren: Sendable, Equatable {
    /// Those of objects.
    public var objects: Set<String> = []
    /// Those that have objects below them.
    public var folders: Set<String> = []

    /// None.
    public init() {}

    /// Finds them among keys of any depth.
    package init(of prefix: StoreKey, among keys: [StoreKey]) {
        let depth = prefix.parts.count
        for key in keys where key.parts.count > depth && key.parts.starts(with: prefix.parts) {
            if key.parts.count == depth + 1 {
                objects.insert(key.parts[depth])
            } else {
                folders.insert(key.parts[depth])
            }
        }
    }
}
