// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Foundation

/// What a dump has gathered, before redaction.
struct DumpFiles: Sendable {
    /// By path in the archive.
    var contents: [String: [UInt8]] = [:]
    /// What could not be gathered, and why.
    var omissions: [String] = []
    /// The values that were left out of authentic specs and generations, to be left out of every other file too.
    var withheld: Set<String> = []

    private static let concurrency = 8

    /// The files of some machines, of which several are asked at a time.
    static func gathered(
        from machines: [String],
        _ files: @escaping @Sendable (String) async -> DumpFiles
    ) async -> DumpFiles {
        await withTaskGroup(of: DumpFiles.self) { group in
            var all = DumpFiles()
            for (index, machine) in machines.enumerated() {
                if index >= concurrency, let done = await group.next() { all.add(done) }
                group.addTask { await files(machine) }
            }
            for await done in group { all.add(done) }
            all.omissions.sort()
            return all
        }
    }

    /// Adds lines that stay one line each, whatever the names in them are.
    mutating func add(lines: [String], as path: String) {
        contents[path] = lines.flatMap { Array(($0.onOneLine + "\n").utf8) }
    }

    /// Adds the harmless part of a spec or another object of a generation, below a folder such as `generation/`.
    mutating func add(object bytes: [UInt8], named name: String, below folder: String, isAuthentic: Bool) throws {
        var allowlist = ValueAllowlist(of: name)
        let shown = (try? JSONValue(parsing: bytes)).map { allowlist.shown($0) }
        contents[folder + name] = try (shown ?? .string(Redactor.mark)).encoded()
        // Whoever can write to the store must not choose what is left out of other files.
        if isAuthentic { withheld.formUnion(allowlist.withheld) }
    }

    mutating func add(_ other: Self) {
        contents.merge(other.contents) { _, new in new }
        omissions += other.omissions
        withheld.formUnion(other.withheld)
    }

    /// Notes a failure and goes on, since dumps are taken of clusters in which something is broken.
    mutating func gather(_ what: String, _ body: (inout Self) async throws -> Void) async {
        do {
            try await body(&self)
        } catch {
            omissions.append("\(what): \(CommandFailure.reason(of: error))")
        }
    }

    /// The redacted files as an archive with one directory.
    func archive(named directory: String, modified: Date, _ redactor: Redactor) throws -> [UInt8] {
        var archive = TarArchive(modified: modified)
        for (path, bytes) in contents.sorted(by: { $0.key < $1.key }) {
            let text: String
            if path.hasSuffix(".json"), let document = try? JSONValue(parsing: bytes) {
                text = String(decoding: try redactor.redacted(document).encoded(), as: UTF8.self)
            } else {
                text = redactor.redacted(text: String(decoding: bytes, as: UTF8.self).withoutColors)
            }
            let redacted = Array(text.withoutControls.utf8)
            // Machines choose the names of their reports.
            archive.add(redacted, as: "\(directory)/\(path)".replacing(/[^A-Za-z0-9._\/-]/, with: "_"))
        }
        return archive.bytes
    }
}
