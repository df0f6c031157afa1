// SPDX-License-Identifier: Apache-2.0

/// An object that changes whenever control planes have something new to read, so that idle ones poll nothing else.
///
/// It is only a hint: whoever forges or withholds it causes requests or a delay, but decides nothing.
public struct ChangeMarker: Sendable {
    private let store: any StateStore
    private let layout: ClusterLayout

    /// Opens the marker of a cluster.
    public init(store: any StateStore, layout: ClusterLayout) {
        self.store = store
        self.layout = layout
    }

    /// The marker's version; the first machine to ask creates it.
    ///
    /// - Throws: ``StoreError``.
    public func version() async throws -> ObjectVersion {
        if let found = try await store.read(layout.changeMarker()) { return found.version }
        return try await write(when: .absent)
    }

    /// Announces a change, if any machine is watching; after a failure, machines notice the change later.
    public func touch() async {
        do {
            guard let found = try await store.read(layout.changeMarker()) else { return }
            // Whoever has been faster has announced this change too, and must not be overwritten with an earlier stamp.
            _ = try await write(when: .version(found.version))
        } catch {}
    }

    private func write(when condition: WriteCondition) async throws -> ObjectVersion {
        try await store.write(
            encodeForStore(["change": UInt64.random(in: .min ... .max)]),
            to: layout.changeMarker(),
            when: condition
        )
    }
}
