// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeOS
import SystemPackage

extension NodeReader {
    /// A file that nodeup keeps for itself; `nil` if there is none.
    func record(at path: FilePath) async throws -> [UInt8]? {
        do { return try await readIfPresent(path) } catch var failure as Failure {
            let remedy = "if only \(path) stays unreadable, delete it, drain the node, and run nodeup apply"
            failure.hint = [failure.hint, remedy].compactMap(\.self).joined(separator: "; ")
            throw failure
        }
    }

    /// What ``NodeWriter/write(note:to:)`` has written; `nil` if it is absent or damaged.
    func note<Note: Decodable>(at path: FilePath) async throws -> Note? {
        try await record(at: path).flatMap { try? JSONDecoder().decode(Note.self, from: Data($0)) }
    }
}

extension NodeWriter {
    /// Writes what a later run has to know as JSON, for root alone.
    func write(note: some Encodable, to path: FilePath) async throws {
        try await write([UInt8](JSONEncoder().encode(note)), to: path, attributes: FileAttributes(mode: 0o600))
    }
}
