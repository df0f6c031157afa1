// SPDX-License-Identifier: Apache-2.0
/// The recovery copies in a second store, where each has a name of its own, since a locked bucket replaces nothing.
///
/// - Shape: `etcd/recovery/backups/<generation>-<time>/<identity>`, with the identity of etcd's main cluster. Earlier
///   releases overwrite `etcd/recovery/backups/<identity>`, and their `recover` takes any key's last part for the identity.
package struct RecoveryMirror: Sendable {
    package struct Entry: Sendable {
        package let key: StoreKey
        package let identity: String
        /// `nil` for the copy of an earlier release.
        package let name: RecoveryCopyName?
    }

    private let store: SecondStore
    private let layout: ClusterLayout

    package init(in store: SecondStore, layout: ClusterLayout) {
        self.store = store
        self.layout = layout
    }

    /// The latest come first, and those without a name last.
    package func list() async throws -> [Entry] {
        let folder = try layout.recoveryCopies()
        let entries = try await store.list(folder).compactMap { key -> Entry? in
            let parts = Array(key.parts.dropFirst(folder.parts.count))
            let name = parts.count == 2 ? RecoveryCopyName(parts[0]) : nil
            guard let identity = parts.last, parts.count == 1 || name != nil else { return nil }
            return Entry(key: key, identity: identity, name: name)
        }
        return entries.sorted {
            ($0.name?.time ?? -1, $0.name?.generation ?? -1) > ($1.name?.time ?? -1, $1.name?.generation ?? -1)
        }
    }

    /// Adds a copy unless a later one is there, and removes earlier ones as far as the store allows.
    ///
    /// - Returns: The later one, if there is one.
    package func add(_ copy: [UInt8], named name: RecoveryCopyName, of identity: String) async throws -> Entry? {
        let own = try await list().filter { $0.identity == identity }
        if let later = own.first(where: { $0.name?.supersedes(name) == true }) { return later }
        let key = try StoreKey(parts: layout.recoveryCopy("\(name)").parts + [identity])
        if try await store.readUnlessOversized(key)?.bytes != copy {
            try await store.write(copy, to: key, when: .always)
        }
        var refusals = RefusalBudget()
        for earlier in own.reversed() where earlier.name.map(name.supersedes) == true {
            try await refusals.attempt { try await store.remove(earlier.key, when: .always) }
        }
        return nil
    }
}
