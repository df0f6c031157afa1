// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// Names the recovery copy that an operator has written last; control planes cannot open a copy, but can check this.
///
/// It is an object of its own, so that agents of earlier releases still find the copy as they know it.
package struct RecoveryReceipt: Codable, Sendable, Equatable {
    private var format = StoredFormat.current
    private let generation: Int
    private let time: Int
    private let sha256: String

    package init(for copy: [UInt8], named name: RecoveryCopyName) {
        generation = name.generation
        time = name.time
        sha256 = copy.sha256
    }

    /// Returns `nil` if the bytes are no receipt, or that of a later format.
    package init?(decoding bytes: [UInt8]) {
        guard let receipt = try? JSONDecoder().decode(Self.self, from: Data(bytes)),
            receipt.format == StoredFormat.current
        else { return nil }
        self = receipt
    }

    /// The authentic receipt in an ``AuthenticatedStore`` if there is one, and the condition that replaces what is there.
    package static func read(
        of layout: ClusterLayout,
        in store: any StateStore
    ) async throws -> (receipt: Self?, replacing: WriteCondition) {
        guard let object = try await store.readUnlessOversized(layout.recoveryReceipt()) else { return (nil, .absent) }
        // Only an object with a code has a stamp, and old clusters also accept etcd's records without one.
        return (object.stamp > 0 ? Self(decoding: object.bytes) : nil, .version(object.version))
    }

    package var name: RecoveryCopyName { RecoveryCopyName(generation: generation, time: time) }

    package func encoded() throws -> [UInt8] { try encodeForStore(self) }

    package func matches(_ copy: [UInt8]) -> Bool { copy.sha256 == sha256 }

    /// The copy that it names; `nil` if that is missing or altered.
    package func copy(of layout: ClusterLayout, in store: any StateStore) async throws -> [UInt8]? {
        let object = try await store.readUnlessOversized(layout.recoveryCopy("\(name)"))
        return object.flatMap { matches($0.bytes) ? $0.bytes : nil }
    }
}

extension StateStore {
    /// Reads an object, and takes one that is too large for missing, since kopslite has not written it.
    package func readUnlessOversized(_ key: StoreKey) async throws -> StoredObject? {
        do {
            return try await read(key)
        } catch StoreError.refused(let refusal) where refusal.code == "object-too-large" {
            return nil
        }
    }
}
