// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials

/// A new folder for another program's files, which only the operator can read.
package struct ScratchFolder: Sendable {
    package let path: String

    package init() throws {
        let url = FileManager.default.temporaryDirectory.appending(path: "kopslite-chart-\(UUID())")
        try FileManager.default.createDirectory(
            at: url,
            withIntermediateDirectories: false,
            attributes: [.posixPermissions: 0o700]
        )
        path = url.path
    }

    /// Writes a file, and returns its path.
    package func write(_ bytes: [UInt8], to name: String) throws -> String {
        try Data(bytes).write(to: URL(filePath: "\(path)/\(name)"))
        return "\(path)/\(name)"
    }

    package func remove() { try? FileManager.default.removeItem(atPath: path) }
}
