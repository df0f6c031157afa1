// SPDX-License-Identifier: Apache-2.0
import StateStore

/// A store in two buckets of DigitalOcean's Spaces, whose keys cannot be limited to a part of a bucket.
///
/// What workers write is in the bucket whose name ends in `-reports`, so that they only need to read the other.
struct SpacesStore: StateStore {
    let url: String
    private let state, reports: S3Store

    init(url: String, context: StoreContext) throws(StoreError) {
        state = try S3Store(url: url, context: context)
        guard state.location.endpoint != nil else {
            throw .badURL(
                url,
                reason: "has no endpoint; set S3_ENDPOINT to one such as https://nyc3.digitaloceanspaces.com"
            )
        }
        var second = state.location
        second.bucket += "-reports"
        (self.url, reports) = (state.url, try S3Store(url: second.url, context: context))
    }

    private static func isReport(_ key: StoreKey) -> Bool {
        key.parts.count > 1 && ["status", "join"].contains(key.parts[1])
    }

    private func bucket(of key: StoreKey) -> S3Store { Self.isReport(key) ? reports : state }

    func read(_ key: StoreKey) async throws -> StoredObject? { try await bucket(of: key).read(key) }

    /// Nothing else that a worker puts into the second bucket counts.
    func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        guard prefix.parts.count < 2 else { return try await bucket(of: prefix).list(prefix) }
        return try await (state.list(prefix).filter { !Self.isReport($0) } + reports.list(prefix).filter(Self.isReport))
            .sorted()
    }

    func children(of prefix: StoreKey) async throws -> StoreChildren {
        guard prefix.parts.count < 2 else { return try await bucket(of: prefix).children(of: prefix) }
        var children = try await state.children(of: prefix)
        let others = StoreChildren(of: prefix, among: try await reports.list(prefix).filter(Self.isReport))
        children.folders.formUnion(others.folders)
        return children
    }

    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        try await bucket(of: key).write(bytes, to: key, when: condition)
    }

    func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await bucket(of: key).remove(key, when: condition)
    }
}
