// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// The address of each machine according to its cloud or an operator, against which its own claims are checked.
///
/// - Shape: JSON, `{"addresses": {"nodes-1": "10.64.0.3"}}`; use it through an ``AuthenticatedStore``.
public struct MachineAddresses: Sendable {
    private struct Document: Codable { var addresses: [String: String] }

    private let store: any StateStore
    private let layout: ClusterLayout

    /// Opens the addresses of a cluster's machines.
    public init(store: any StateStore, layout: ClusterLayout) {
        self.store = store
        self.layout = layout
    }

    /// The addresses by machine; none if the object is missing or damaged.
    ///
    /// - Throws: ``StoreError``.
    public func all() async throws -> [String: String] { Self.addresses(in: try await store.read(layout.addresses())) }

    /// Changes the addresses, starting over if somebody else does so at the same time.
    ///
    /// - Throws: ``StoreError``.
    public func change(_ edit: (inout [String: String]) -> Void) async throws {
        for triesLeft in (0..<64).reversed() {
            let found = try await store.read(layout.addresses())
            let before = Self.addresses(in: found)
            var document = Document(addresses: before)
            edit(&document.addresses)
            guard document.addresses != before else { return }
            do {
                let condition = found.map { WriteCondition.version($0.version) } ?? .absent
                try await store.write(encodeForStore(document), to: layout.addresses(), when: condition)
                return await ChangeMarker(store: store, layout: layout).touch()
            } catch StoreError.conflict where triesLeft > 0 {}
        }
    }

    private static func addresses(in object: StoredObject?) -> [String: String] {
        object.flatMap { try? JSONDecoder().decodeBounded(Document.self, from: $0.bytes) }?.addresses ?? [:]
    }
}
