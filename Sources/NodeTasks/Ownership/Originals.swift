// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
package import NodeProtocols
import SystemPackage

extension UndoRecord {
    /// Notes what some tasks of a list are about to replace.
    ///
    /// What the list has declared already without an entry is its own work, and no original. `former` are tasks that it
    /// may have had in that way until this run.
    package mutating func note(
        _ tasks: [any NodeTask],
        after former: [any NodeTask] = [],
        of list: String,
        on node: any NodeWriter
    ) async throws {
        guard !tasks.isEmpty || !former.isEmpty else { return }
        let before = self
        let marks = try await OwnershipRecord.read(list, on: node).marks
        func isApplied(_ task: any NodeTask) -> Bool {
            Removal.key(of: task).flatMap { marks[ByteString($0)] }?.isDeclared == true
        }
        let unrecorded = former.filter { Self.name(of: $0).flatMap { entries[$0] } == nil && isApplied($0) }
        for task in unrecorded + tasks {
            try await note(task, isApplied: isApplied(task), on: node)
            for (path, digest) in Self.parts(of: task) {
                try await note(part: path, digest, isApplied: isApplied(task), on: node)
            }
        }
        if self != before { try await write(on: node) }
    }

    /// The entry that still counts; an object that has been left begins anew.
    private func open(_ name: String) -> Entry? { entries[name].flatMap { $0.left == nil ? $0 : nil } }

    private mutating func note(_ task: any NodeTask, isApplied: Bool, on node: any NodeWriter) async throws {
        guard let name = Self.name(of: task) else { return }
        var entry = open(name) ?? Entry(isUnknown: true)
        if open(name) == nil, !isApplied { entry = try await Self.original(of: task, named: name, on: node) }
        switch task {
        case let file as FileTask: entry.declare(file.ensure == .present ? file.sha256 : nil, at: file.path)
        case let service as ServiceTask:
            if let text = service.definition { entry.declare(text.utf8.sha256, at: service.path) }
        case let setting as SysctlTask where entry.values?.last != setting.value:
            entry.values = (entry.values ?? []).suffix(1) + [setting.value]
        default: break
        }
        // A file whose past is not known is not deleted.
        let isKept = task is FileTask && entry.isUnknown == true
        if !isKept, let key = Removal.key(of: task), !entry.keys.contains(key) { entry.keys.append(key) }
        entries[name] = entry
    }

    private mutating func note(
        part path: FilePath,
        _ digest: String?,
        isApplied: Bool,
        on node: any NodeWriter
    ) async throws {
        let name = Self.name(of: path)
        var entry = open(name) ?? Entry(isUnknown: true)
        if open(name) == nil {
            let present = try await node.trace(of: path)?.digest
            if !isApplied || present != digest {
                var restoration = present == nil ? .some(Self.absence(of: path)) : try await Self.link(path, on: node)
                if restoration == .none { restoration = try await Self.save(path, for: name, on: node) }
                entry = Entry(file: File(path: path.string, before: present, restoration: restoration))
            }
        }
        entry.declare(digest, at: path)
        entries[name] = entry
    }

    private static func original(
        of task: any NodeTask,
        named name: String,
        on node: any NodeWriter
    ) async throws
        -> Entry
    {
        var entry = Entry()
        switch task {
        case let file as FileTask:
            if let saved = try await save(file.path, for: name, on: node) { entry.restorations = [saved] }
            entry.file = File(
                path: file.path.string,
                before: try await node.trace(of: file.path)?.digest,
                restoration: try await link(file.path, on: node)
            )
        case let setting as SysctlTask:
            entry.sysctls = try await SysctlRestoration.originals(of: setting.key, on: node)
        case let service as ServiceTask:
            if service.definition != nil {
                entry.file = File(path: service.path.string, before: try await node.trace(of: service.path)?.digest)
            }
            let unit = try await node.unit(named: service.name)
            guard unit.load == "loaded" else { break }
            if service.definition != nil || service.ensure == .absent {
                entry.restorations = [try await save(service.path, for: name, on: node) ?? absence(of: service.path)]
            }
            var state: JSONValue = ["name": .string(service.name), "running": .bool(unit.active == "active")]
            if ["enabled", "disabled"].contains(unit.file) { state["enabled"] = .bool(unit.file == "enabled") }
            entry.restorations.append(["service": state])
        default: break
        }
        return entry
    }

    private static func absence(of path: FilePath) -> JSONValue {
        ["file": ["path": .string(path.string), "ensure": "absent"]]
    }

    /// The task that puts a link back; `nil` if there is no link.
    private static func link(_ path: FilePath, on node: any NodeReader) async throws -> JSONValue? {
        guard try await node.status(of: path)?.kind == .symlink, let target = try await node.target(of: path)?.text
        else { return .none }
        return .some(["symlink": ["path": .string(path.string), "target": .string(target)]])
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
}

extension UndoRecord.Entry {
    /// Notes what may be written to its path.
    fileprivate mutating func declare(_ digest: String?, at path: FilePath) {
        let saved = restorations.first?["file"]?["sha256"]?.string
        var known = file ?? UndoRecord.File(path: path.string, before: saved)
        if let digest, !known.written.contains(digest) { known.written.append(digest) }
        file = known
    }
}
