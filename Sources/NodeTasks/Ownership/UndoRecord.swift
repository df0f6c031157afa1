// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials
import NodeAPI
package import NodeProtocols
package import SystemPackage

/// How to undo those tasks of a list that may be withdrawn, while the list's other tasks stay for good.
///
/// The ownership record tells what a task has created. This one also keeps what it has replaced: a file, a link, the
/// state of a unit, or a kernel setting. Each is noted once, before the first run that may change it.
///
/// - Shape: JSON at ``path``, with the copies of files in ``copies``.
package struct UndoRecord: Codable, Equatable {
    struct Entry: Codable, Equatable {
        /// The ownership keys of what its task may have created.
        var keys: [String] = []
        /// The tasks that put back what was there, as in a tasks file.
        var restorations: [JSONValue] = []
        var sysctls: [String: String] = [:]
        /// The last two values that a kernel setting was declared with; `nil` from 0.5.0, like all below.
        var values: [String]?
        var file: File?
        /// Whether its task has been applied without a note of what was there; `nil` means no.
        var isUnknown: Bool?
        /// Set once its task has been withdrawn and could not be undone.
        var left: Left?
    }

    /// What tells whether somebody else has changed a path, as digests of ``Trace``.
    struct File: Codable, Equatable {
        let path: String
        /// `nil` if there was nothing, or that is not known.
        var before: String?
        /// All that has been declared since.
        var written: [String] = []
        /// The restoration of a link or a drop-in, on which 0.5.0 would fail if it were among the others.
        var restoration: JSONValue?
    }

    struct Left: Codable, Equatable {
        let reason: String
        let since: Date
    }

    package static let path: FilePath = "/var/lib/kopslite/undo.json"
    package static let copies: FilePath = "/var/lib/kopslite/replaced"
    /// The code of ``warning``.
    package static let warningCode = "not-restored"
    /// How long ``warning`` names an object, in seconds.
    static let warningPeriod: TimeInterval = 86_400

    /// By the kind and the name of the object; links and drop-ins are also there as files.
    var entries: [String: Entry] = [:]

    /// The machine's record; empty if it has none.
    package static func read(on node: any NodeReader) async throws -> Self {
        guard let bytes = try await node.readIfPresent(path) else { return Self() }
        try StoredFormat.check(bytes, of: path)
        guard let record = try? JSONDecoder().decode(Self.self, from: Data(bytes)) else {
            throw Failure(
                .permanent,
                code: "undo-record-damaged",
                "\(path) cannot be parsed",
                hint: "delete it; the tasks that have run so far will then not be undone when they are removed"
            )
        }
        return record
    }

    /// What has lately been left as it is, although its task is withdrawn; `nil` if there is nothing.
    package var warning: Failure? {
        let reasons = entries.values.compactMap(\.left?.reason).sorted()
        guard !reasons.isEmpty else { return nil }
        return Failure(
            .permanent,
            code: "not-restored",
            "nodeup has not restored everything: \(reasons.joined(separator: "; "))",
            hint:
                "correct that by hand, or replace the machine; a run drops this warning once a file is as it was, and after a day in any case"
        )
    }

    static func name(of task: any NodeTask) -> String? {
        guard let task = task as? any DeclaredTask, let naming = task.naming else { return nil }
        return "\(type(of: task).kind):" + naming.sorted(by: <).map(\.value).joined(separator: " ")
    }

    static func name(of path: FilePath) -> String { "\(FileTask.kind):\(path.string)" }

    /// The names of all entries that some tasks have.
    static func names(of tasks: [any NodeTask]) -> Set<String> {
        Set(tasks.compactMap(name(of:)) + tasks.flatMap(parts).map { name(of: $0.path) })
    }

    /// The link or the drop-ins that a task writes, with their digests; `nil` for what it removes.
    static func parts(of task: any NodeTask) -> [(path: FilePath, digest: String?)] {
        switch task {
        case let link as SymlinkTask:
            [(link.path, link.ensure == .present ? Trace(linkAt: link.path, to: ByteString(link.target)).digest : nil)]
        case let service as ServiceTask:
            service.dropIns.map { (service.path(ofDropIn: $0), service.ensure == .present ? $1.utf8.sha256 : nil) }
        default: []
        }
    }

    static func copy(for name: String) -> FilePath { copies.appending(name.utf8.sha256) }

    func write(on node: any NodeWriter) async throws {
        try await node.makeParent(of: Self.path)
        try await node.write(
            [UInt8](JSONEncoder.sorted(pretty: true).encode(self)),
            to: Self.path,
            attributes: FileAttributes(mode: 0o600)
        )
    }
}
