// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
public import NodeProtocols
import StateStore
public import SystemPackage

/// A migration's state in a file on the machine that runs it.
public struct FileMigrationRecord: MigrationRecord {
    private let node: any NodeWriter
    private let path: FilePath

    /// Stores the state at a path, creating its directory if necessary.
    public init(node: any NodeWriter, path: FilePath) {
        self.node = node
        self.path = path
    }

    /// Reads the state; `nil` if there is none.
    ///
    /// - Throws: ``Failure`` `migration-record-damaged` (permanent).
    public func read() async throws -> MigrationState? {
        guard let bytes = try await node.readIfPresent(path) else { return nil }
        try StoredFormat.check(bytes, of: path)
        guard let state = try? JSONDecoder().decode(MigrationState.self, from: Data(bytes)) else {
            throw Failure(
                .permanent,
                code: "migration-record-damaged",
                "\(path) is not the record of a migration",
                hint: "pass the right file with --record; a migration cannot continue without its record"
            )
        }
        return state
    }

    /// Replaces the state atomically.
    public func write(_ state: MigrationState?) async throws {
        guard let state else {
            if try await node.status(of: path) != nil { try await node.remove(path) }
            return
        }
        let directory = path.removingLastComponent()
        if try await node.status(of: directory) == nil {
            try await node.makeDirectory(directory, attributes: FileAttributes(mode: 0o700))
        }
        try await node.write(
            try encodeForStore(state),
            to: path,
            attributes: FileAttributes(mode: 0o600)
        )
    }
}
