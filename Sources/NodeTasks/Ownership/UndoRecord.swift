// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeAPI
package import NodeProtocols
package import SystemPackage

/// How to undo those tasks of a list that may be withdrawn, while the list's other tasks stay for good.
///
/// The ownership record tells what a task has created. This one also keeps what it has replaced: a file, the state of a
/// unit, or a kernel setting. Each is noted once, before the first run that may change it.
///
/// - Shape: JSON at ``path``, with the copies of files in ``copies``.
package struct UndoRecord: Codable, Equatable {
    private struct Entry: Codable, Equatable {
        /// The ownership keys of what its task may have created.
        var keys: [String] = []
        /// The tasks that put back what was there, as in a tasks file.
        var restorations: [JSONValue] = []
        var sysctls: [String: String] = [:]
    }

    package static let path: FilePath = "/var/lib/kopslite/undo.json"
    package static let copies: FilePath = "/var/lib/kopslite/replaced"

    /// By the kind and the name of the object.
    private var entries: [String: Entry] = [:]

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

    /// Notes what some tasks are about to replace.
    package mutating func note(_ tasks: [any NodeTask], on node: any NodeWriter) async throws {
        let before = self
        for task in tasks {
            guard let name = Self.name(of: task) else { continue }
            if entries[name] == nil { entries[name] = try await Self.entry(for: task, on: node) }
            if let key = Removal.key(of: task), entries[name]?.keys.contains(key) == false {
                entries[name]?.keys.append(key)
            }
        }
        if self != before { try await write(on: node) }
    }

    /// A run of a list that also undoes the tasks that it no longer has.
    package func run(of tasks: [any NodeTask], as list: String, on node: any NodeWriter) throws -> ListRun {
        let gone = withdrawn(from: tasks).map(\.value)
        guard !gone.isEmpty else { return try ListRun(list: list, tasks: tasks, on: node) }
        let document: JSONValue = ["tasks": .array(gone.flatMap(\.restorations))]
        let restorations = try TasksFile.parse(document.encoded(), name: Self.path.string)
        var run = try ListRun(list: list, tasks: tasks + restorations, on: node)
        run.withdrawn = Set(gone.flatMap(\.keys))
        return run
    }

    /// Ends the undoing after such a run has succeeded.
    package mutating func finish(besides tasks: [any NodeTask], on node: any NodeWriter) async throws {
        let gone = withdrawn(from: tasks)
        guard !gone.isEmpty else { return }
        for (name, entry) in gone {
            for (key, value) in entry.sysctls { try await node.setSysctl(key, to: value) }
            entries[name] = nil
        }
        try await write(on: node)
        for (name, _) in gone { try await node.remove(Self.copy(for: name)) }
    }

    private func withdrawn(from tasks: [any NodeTask]) -> [(key: String, value: Entry)] {
        guard !entries.isEmpty else { return [] }
        let declared = Set(tasks.compactMap(Self.name))
        return entries.filter { !declared.contains($0.key) }.sorted { $0.key < $1.key }
    }

    private static func name(of task: any NodeTask) -> String? {
        guard let task = task as? any DeclaredTask, let naming = task.naming else { return nil }
        return "\(type(of: task).kind):" + naming.sorted(by: <).map(\.value).joined(separator: " ")
    }

    private static func copy(for name: String) -> FilePath { copies.appending(name.utf8.sha256) }

    private static func entry(for task: any NodeTask, on node: any NodeWriter) async throws -> Entry {
        var entry = Entry()
        let name = name(of: task) ?? ""
        switch task {
        case let file as FileTask:
            if let saved = try await save(file.path, for: name, on: node) { entry.restorations = [saved] }
        case let setting as SysctlTask:
            entry.sysctls["\(setting.key)"] = try await node.sysctl("\(setting.key)")
        case let service as ServiceTask:
            let unit = try await node.unit(named: service.name)
            guard unit.load == "loaded" else { break }
            if service.definition != nil || service.ensure == .absent {
                let absent: JSONValue = ["file": ["path": .string(service.path.string), "ensure": "absent"]]
                entry.restorations = [try await save(service.path, for: name, on: node) ?? absent]
            }
            var state: JSONValue = ["name": .string(service.name), "running": .bool(unit.active == "active")]
            if ["enabled", "disabled"].contains(unit.file) { state["enabled"] = .bool(unit.file == "enabled") }
            entry.restorations.append(["service": state])
        default: break
        }
        return entry
    }

    /// Copies a file, and returns the task that puts it back; `nil` if there is no file.
    private static func save(_ path: FilePath, for name: String, on node: any NodeWriter) async throws -> JSONValue? {
        guard let status = try await node.status(of: path), status.kind == .regular else { return .none }
        let bytes = try await node.read(path)
        try await node.makeDirectory(copies, attributes: FileAttributes(mode: 0o700))
        try await node.write(bytes, to: copy(for: name), attributes: FileAttributes(mode: 0o600))
        let file: JSONValue = [
            "path": .string(path.string), "source": .string(copy(for: name).string), "sha256": .string(bytes.sha256),
            "mode": .string(status.mode.octal), "owner": .string("\(status.uid)"), "group": .string("\(status.gid)"),
        ]
        return .some(["file": file])
    }

    private func write(on node: any NodeWriter) async throws {
        try await node.makeParent(of: Self.path)
        try await node.write(
            [UInt8](JSONEncoder.sorted(pretty: true).encode(self)),
            to: Self.path,
            attributes: FileAttributes(mode: 0o600)
        )
    }
}
