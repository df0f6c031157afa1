// SPDX-License-Identifier: Apache-2.0
import Foundation
package import StateStore

/// The room on the disk of a store that is a directory, here or behind kopslite's gateway.
///
/// - Shape: JSON, with which the gateway answers an operator's request for ``name``; it is never stored.
package struct StoreSpace: Codable, Sendable {
    package static let name = "kopslite-space.json"

    /// In bytes.
    package let size, free: Int64

    /// `nil` if there is no such directory.
    package static func measure(_ directory: String) throws -> Self? {
        let found: [FileAttributeKey: Any]
        do {
            found = try FileManager.default.attributesOfFileSystem(forPath: directory)
        } catch CocoaError.fileReadNoSuchFile {
            return nil
        }
        guard let size = found[.systemSize] as? NSNumber, let free = found[.systemFreeSize] as? NSNumber else {
            throw StoreError.unavailable(url: directory, reason: "its file system does not tell its size")
        }
        return Self(size: size.int64Value, free: free.int64Value)
    }

    /// `nil` for a bucket, and for a server that does not tell.
    package static func of(_ store: any StateStore) async throws -> Self? {
        if store.url.hasPrefix("file://") { return try measure(String(store.url.dropFirst("file://".count))) }
        guard store.url.hasPrefix("https://"), let answer = try await store.read(StoreKey(name)) else { return nil }
        return try JSONDecoder().decode(Self.self, from: Data(answer.bytes))
    }

    /// `nil` while a fifth of the disk is free, or 5 GiB.
    package var warning: String? {
        guard free < min(size / 5, 5 << 30) else { return nil }
        return
            "the disk of the state store is nearly full: \(free >> 20) of \(size >> 20) MiB free; free space on it or"
            + " enlarge it, since a full store takes no backups, reports or changes"
    }
}
