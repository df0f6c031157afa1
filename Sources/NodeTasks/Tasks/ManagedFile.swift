// SPDX-License-Identifier: Apache-2.0
import NodeProtocols
import SystemPackage

/// A small configuration file managed by a task whose main concern is live kernel state.
struct ManagedFile: Sendable {
    let path: FilePath
    let text: String

    /// The file's text; `nil` if it does not exist.
    func find(on node: any NodeReader) async throws -> String? { try await node.text(behind: path) }

    func write(on node: any NodeWriter) async throws { try await node.writeOwn(text, to: path) }

    func remove(on node: any NodeWriter) async throws { try await node.remove(path) }
}
