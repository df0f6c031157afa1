// SPDX-License-Identifier: Apache-2.0
package import StateStore

/// A store that shows what EC2 instances write through an ``OwnPrefixStore`` under the keys of the ``ClusterLayout``.
///
/// It learns from listings where those objects are, so whoever lists before reading makes no further request.
package actor MergedPrefixStore: LargeObjectReading {
    package nonisolated var url: String { base.url }
    package nonisolated let base: any StateStore
    /// Sorted; an object has several places if its machine has had several roles.
    private var places: [StoreKey: [StoreKey]] = [:]

    package init(_ base: any StateStore) { self.base = base }

    /// Of several copies, the newest.
    package func read(_ key: StoreKey) async throws -> StoredObject? {
        var copies: [StoredObject] = []
        for place in try await locate(key) {
            if let copy = try await base.read(place) { copies.append(copy) }
        }
        return copies.max {
            ObjectAuthenticator.order(of: $0.bytes).stamp < ObjectAuthenticator.order(of: $1.bytes).stamp
        }
    }

    package func read(_ key: StoreKey, from offset: Int, count: Int) async throws -> [UInt8]? {
        if let base = base as? any LargeObjectReading { return try await base.read(key, from: offset, count: count) }
        return try await base.read(key).map { Array($0.bytes.dropFirst(offset).prefix(count)) }
    }

    package func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        let listed = prefix.instancesFolder ?? prefix
        let found = Dictionary(grouping: try await base.list(listed), by: \.withoutRoleID)
        places = places.filter { !$0.key.parts.starts(with: listed.parts) }
        for (key, copies) in found where key.instancesFolder != nil { places[key] = copies }
        return found.keys.filter { $0 != prefix && $0.parts.starts(with: prefix.parts) }.sorted()
    }

    package func children(of prefix: StoreKey) async throws -> StoreChildren {
        guard prefix.isAmongInstances else { return try await base.children(of: prefix) }
        return StoreChildren(of: prefix, among: try await list(prefix))
    }

    /// Replaces an object where it has been seen, and never lists: most machines may not.
    @discardableResult
    package func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion
    {
        try await base.write(bytes, to: places[key]?.first ?? key, when: condition)
    }

    package func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        for place in try await locate(key) { try await base.remove(place, when: condition) }
        places[key] = nil
    }

    private func locate(_ key: StoreKey) async throws -> [StoreKey] {
        guard let folder = key.instancesFolder else { return [key] }
        if places[key] == nil { _ = try await list(folder) }
        return places[key] ?? []
    }
}
