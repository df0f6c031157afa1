// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// The file that takes the place of a cluster's folder in a directory from which it has moved.
///
/// No release can read or write below a file, so the old store is closed to all of them.
package struct MoveNote: Codable, Sendable {
    private var format = StoredFormat.current
    /// The URL of the new store.
    package let movedTo: String

    package init(movedTo: String) { self.movedTo = movedTo }

    package init?(decoding bytes: [UInt8]) {
        guard let note = try? JSONDecoder().decode(Self.self, from: Data(bytes)) else { return nil }
        self = note
    }
}
