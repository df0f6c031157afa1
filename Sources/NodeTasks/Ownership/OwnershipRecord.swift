// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeProtocols
import SystemPackage

/// What the runs of one list declared and created; only what they created may be removed once the list no longer has
/// it.
///
/// - Shape: text with the list's name, followed by sorted lines of a sign and an ownership key: `+` created and
///   declared, `-` created but no longer declared, `=` declared but found there. For what was created, the digest of its
///   trace and the keys of what it needs may follow, separated by tabs. A later format has `format N` as its second line.
struct OwnershipRecord: Equatable {
    struct Mark: Equatable {
        var isCreated: Bool
        var isDeclared: Bool
        /// The digest of the object's ``Trace`` when it was last as declared; `nil` if it has none.
        var trace: String?
        /// The keys of the created objects that had to be there first, sorted.
        var needs: [ByteString] = []

        fileprivate var sign: String { isCreated ? (isDeclared ? "+" : "-") : "=" }
    }

    static let directory: FilePath = "/var/lib/kopslite/lists"

    let list: String
    /// By ownership key, as bytes, since keys contain paths.
    var marks: [ByteString: Mark] = [:]

    /// The path of a list's record.
    static func path(of list: String) -> FilePath {
        directory.appending("\(list.utf8.sha256.prefix(16)).owned")
    }

    /// Reads a list's record; empty if there is none.
    static func read(_ list: String, on node: any NodeReader) async throws -> OwnershipRecord {
        try await read(path(of: list), on: node) ?? OwnershipRecord(list: list)
    }

    /// Reads the records of all other lists.
    static func others(than list: String, on node: any NodeReader) async throws -> [OwnershipRecord] {
        var records: [OwnershipRecord] = []
        for name in try await node.list(directory) where name.hasSuffix(".owned") {
            let record = try await read(directory.appending(name), on: node)
            if let record, !record.list.isSpelled(like: list) { records.append(record) }
        }
        return records
    }

    private static func read(_ path: FilePath, on node: any NodeReader) async throws -> OwnershipRecord? {
        guard let bytes = try await node.readIfPresent(path, onlyRegular: true) else { return nil }
        var lines = bytes.split(separator: UInt8(ascii: "\n"))[...]
        guard let list = lines.popFirst() else { return nil }
        if let line = lines.first, line.starts(with: "format ".utf8) {
            try StoredFormat.check(format: Int(String(decoding: line.dropFirst(7), as: UTF8.self)), of: path)
            lines.removeFirst()
        }
        var record = OwnershipRecord(list: String(decoding: list, as: UTF8.self))
        for line in lines {
            // JSON has no tabs within a line.
            let fields = line.split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false)
            let sign = line.first
            var mark = Mark(isCreated: sign != UInt8(ascii: "="), isDeclared: sign != UInt8(ascii: "-"))
            if fields.count > 1, !fields[1].isEmpty { mark.trace = String(decoding: fields[1], as: UTF8.self) }
            mark.needs = fields.dropFirst(2).map { ByteString(bytes: $0) }
            record.marks[ByteString(bytes: fields[0].dropFirst())] = mark
        }
        return record
    }

    /// Writes the record if it has changed.
    func write(on node: any NodeWriter) async throws {
        let path = Self.path(of: list)
        let bytes = [UInt8](text.utf8)
        if try await node.readIfPresent(path) == bytes { return }
        if try await node.status(of: Self.directory) == nil {
            try await node.makeDirectory(Self.directory, attributes: FileAttributes(mode: 0o700, uid: 0, gid: 0))
        }
        try await node.write(bytes, to: path, attributes: FileAttributes(mode: 0o600, uid: 0, gid: 0))
    }

    private var text: String {
        let lines = marks.sorted { $0.key < $1.key }.map { Self.line($0.key, $0.value) }
        return "\(list)\n" + lines.joined()
    }

    private static func line(_ key: ByteString, _ mark: Mark) -> String {
        var fields = ["\(mark.sign)\(key.legible)"]
        if mark.trace != nil || !mark.needs.isEmpty { fields += [mark.trace ?? ""] + mark.needs.map(\.legible) }
        return fields.joined(separator: "\t") + "\n"
    }

    /// Updates the record with what is declared now and what has just been created.
    mutating func note(declared: Set<ByteString>, created: Set<ByteString>) {
        for (key, mark) in marks where !declared.contains(key) {
            marks[key]?.isDeclared = false
            if !mark.isCreated { marks[key] = nil }
        }
        for key in declared {
            var mark = marks[key] ?? Mark(isCreated: false, isDeclared: true)
            mark.isDeclared = true
            if created.contains(key) { mark.isCreated = true }
            marks[key] = mark
        }
    }

    /// What was created and is no longer declared, sorted.
    func orphans(declared: Set<ByteString>) -> [String] {
        marks.filter { $0.value.isCreated && !declared.contains($0.key) }.keys.sorted().map(\.legible)
    }
}
