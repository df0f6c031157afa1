// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation

/// What a dump has gathered, before redaction.
struct DumpFiles: Sendable {
    /// By path in the archive.
    var contents: [String: [UInt8]] = [:]
    /// What could not be gathered, and why.
    var omissions: [String] = []

    /// Adds a text without control characters, which names in the store may have.
    mutating func add(lines: [String], as path: String) {
        contents[path] = lines.flatMap { Array(($0.withoutControls + "\n").utf8) }
    }

    mutating func add(_ other: Self) {
        contents.merge(other.contents) { _, new in new }
        omissions += other.omissions
    }

    /// Notes a failure and goes on, since dumps are taken of clusters in which something is broken.
    mutating func gather(_ what: String, _ body: (inout Self) async throws -> Void) async {
        do {
            try await body(&self)
        } catch {
            omissions.append("\(what): \(CommandFailure.lines(of: error).joined(separator: "; "))")
        }
    }

    /// The redacted files as an archive with one directory.
    func archive(named directory: String, modified: Date, _ redactor: Redactor) throws -> [UInt8] {
        var redactor = redactor
        let documents = contents.filter { $0.key.hasSuffix(".json") }.compactMapValues { try? JSONValue(parsing: $0) }
        // Whoever can write to the store must not choose what is left out of other files.
        for (path, document) in documents where !path.hasPrefix("unverified/") { redactor.learn(fieldsOf: document) }
        var archive = TarArchive(modified: modified)
        for (path, bytes) in contents.sorted(by: { $0.key < $1.key }) {
            let redacted =
                try documents[path].map { try redactor.redacted($0).encoded() }
                ?? Array(redactor.redacted(text: String(decoding: bytes, as: UTF8.self)).utf8)
            // Machines choose the names of their reports.
            archive.add(redacted, as: "\(directory)/\(path)".replacing(/[^A-Za-z0-9._\/-]/, with: "_"))
        }
        return archive.bytes
    }
}
