// SPDX-License-Identifier: Apache-2.0
/// The folder of a `backupStore` that belongs to kopslite, in which clusters have the same layout as in a state store.
package struct SecondStore: StateStore {
    package static let folder = "kopslite-backups"

    private let base: any StateStore

    package init(in base: any StateStore) { self.base = base }

    /// The URL by which a `backupStore` is reached; a bucket is at the state store's endpoint unless it has options.
    package static func url(_ value: String, beside state: String) -> String {
        let options = state.split(separator: "?").dropFirst().first?.split(separator: "&") ?? []
        guard !value.contains("?"), value.prefix(3) == state.prefix(3),
            options.contains(where: { $0.hasPrefix("endpoint=") })
        else { return value }
        let inherited = options.filter { ["endpoint=", "region=", "style="].contains(where: $0.hasPrefix) }
        return "\(value)?\(inherited.joined(separator: "&"))"
    }

    package var url: String { "\(base.url.prefix { $0 != "?" })/\(Self.folder)" }

    package func read(_ key: StoreKey) async throws -> StoredObject? { try await base.read(place(of: key)) }

    package func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        try await base.list(place(of: prefix)).map { try StoreKey(parts: Array($0.parts.dropFirst())) }
    }

    /// A locked bucket refuses to replace an object even by itself, as a copy does after an interruption.
    @discardableResult
    package func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion
    {
        do {
            return try await base.write(bytes, to: place(of: key), when: condition)
        } catch StoreError.refused(let refusal) where condition == .always {
            do {
                if let found = try await read(key), found.bytes == bytes { return found.version }
            } catch StoreError.refused {}
            throw StoreError.refused(refusal)
        }
    }

    package func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await base.remove(place(of: key), when: condition)
    }

    private func place(of key: StoreKey) throws -> StoreKey { try StoreKey(parts: [Self.folder] + key.parts) }
}
