// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeOS
import SystemPackage

extension NodeWriter {
    /// Writes what a later run has to know as JSON, for root alone.
    func write(note: some Encodable, to path: FilePath) async throws {
        try await write([UInt8](JSONEncoder().encode(note)), to: path, attributes: FileAttributes(mode: 0o600))
    }
}
