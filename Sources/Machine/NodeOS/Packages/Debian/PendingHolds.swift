// SPDX-License-Identifier: Apache-2.0
import Core
import HostFiles
import SystemPackage

/// Packages that were held before a transaction changed them and have to be held again.
///
/// dpkg releases a hold while unpacking a package; without this record an interruption would lose it for good.
struct PendingHolds: Sendable {
    private let files = FileTree(root: "/")
    let file: FilePath

    /// The names, sorted; empty if no hold has to be restored.
    func names() throws(Failure) -> [String] {
        guard let bytes = try files.readIfPresent(file) else { return [] }
        return LineFile(bytes).lines.filter { !$0.isEmpty }.map(\.legible).sorted()
    }

    func add(_ names: [String]) throws(Failure) {
        let all = Set(try self.names()).union(names).sorted()
        guard !names.isEmpty else { return }
        try files.makeDirectory(file.removingLastComponent(), FileAttributes(mode: 0o700))
        try files.write([UInt8](all.map { "\($0)\n" }.joined().utf8), to: file, FileAttributes(mode: 0o600))
    }

    func clear() throws(Failure) { try files.remove(file) }
}
