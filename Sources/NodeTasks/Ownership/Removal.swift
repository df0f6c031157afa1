// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeProtocols
import SystemPackage

/// Creates the tasks that remove what a list created but no longer declares.
enum Removal {
    /// Identifies a task's object in an ownership record, as JSON of its kind and identifying fields.
    ///
    /// `nil` for tasks that are never undone, and for objects declared absent.
    static func key(of task: any NodeTask) -> String? {
        guard let task = task as? any DeclaredTask, task.ensure == .present, let naming = task.naming else {
            return nil
        }
        // The encoder would take a tenth of a run that changes nothing.
        if naming.count == 1, let (field, value) = naming.first,
            value.utf8.allSatisfy({ (0x20..<0x7F).contains($0) && $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\\") }
            )
        {
            return #"{"\#(type(of: task).kind)":{"\#(field)":"\#(value)"}}"#
        }
        guard let data = try? JSONEncoder.sorted().encode([type(of: task).kind: naming]) else { return nil }
        return String(decoding: data, as: UTF8.self)
    }

    /// The tasks that remove objects, except those still needed.
    ///
    /// - Parameters:
    ///   - keys: The objects to remove.
    ///   - kept: The current list; whatever it manages or uses is kept, even if another kind of task created it or its
    ///     path was spelled differently.
    ///   - others: What other lists declare, as keys; it is kept too.
    ///   - node: The machine, whose links determine which paths are the same.
    /// - Returns: The tasks with their keys, each with an identifier of its own.
    /// - Throws: ``Failure`` for a key whose object cannot be declared absent.
    static func tasks(
        _ keys: [String],
        sparing kept: [any NodeTask],
        and others: [String],
        on node: any NodeReader
    ) async throws -> [(key: ByteString, task: any DeclaredTask)] {
        var all: [(key: ByteString, task: any DeclaredTask)] = []
        for key in keys {
            guard var task = try task(key) else { continue }
            if var group = task as? GroupTask {
                // The list may use it by its number.
                group.gid = try await node.group(named: group.name)?.gid
                task = group
            }
            all.append((ByteString(key), task))
        }
        guard !all.isEmpty else { return [] }
        let needed = kept.map(\.claims) + others.compactMap { try? task($0)?.claims.kept }
        let links = try await PathLinks(in: needed + all.map(\.task.claims), on: node)
        let needs = Needs(of: needed.map(links.both))
        var removals: [(key: ByteString, task: any DeclaredTask)] = []
        var ids: Set<TaskID> = []
        for (key, orphan) in all where !needs.conflict(with: orphan, links.both(orphan.claims)) {
            var task = orphan
            if let user = task as? UserTask { task = user.sparingGroup(in: needs.names) }
            // An image and its successor may have been imported from the same path.
            while !ids.insert(task.id).inserted { task.id = TaskID("\(task.id), another one") }
            removals.append((key, task))
        }
        return removals
    }

    /// The task that removes one object; `nil` if its kind is unknown to this version.
    static func task(_ key: String) throws -> (any DeclaredTask)? {
        guard let object = try? JSONDecoder().decode([String: [String: String]].self, from: Data(key.utf8)),
            let (kind, naming) = object.first, object.count == 1, TasksFile.kinds[kind] != nil
        else { return nil }
        let absent = naming.merging(["ensure": "absent"]) { $1 }
        let bytes = try JSONEncoder().encode(["tasks": [[kind: absent]]])
        guard var task = try TasksFile.parse([UInt8](bytes), name: "ownership record").first as? any DeclaredTask else {
            return nil
        }
        task.id = TaskID("prune:\(task.id)")
        return task
    }
}

extension Claims {
    /// Converts the claims of a removal to those of the object that it would remove.
    fileprivate var kept: Claims { Claims(owns: owns, carries: clears + vacates) }
}

/// What a list manages or uses.
private struct Needs {
    let names: Set<Claims.Claim>
    private let paths: [FilePath]
    /// Files that are managed as a whole, and with them every part.
    private let files: Set<FilePath>

    init(of claims: [Claims]) {
        names = Set(claims.flatMap { $0.owns + $0.uses })
        paths = claims.flatMap { $0.ownedPaths + $0.usedPaths + $0.carries }
        let owned = claims.flatMap(\.owns).compactMap { claim in
            if case .path(let path) = claim { path } else { nil }
        }
        files = Set(owned + claims.flatMap(\.carries))
    }

    /// Whether a removal affects anything needed; for a directory only its own path counts, because it is kept as long
    /// as anything else is in it.
    func conflict(with removal: any NodeTask, _ claims: Claims) -> Bool {
        if (claims.owns + claims.aliases).contains(where: isNeeded) { return true }
        return (claims.clears + claims.vacates).contains { path in
            paths.contains { removal is DirectoryTask ? $0 == path : $0.isWithin(path) }
        }
    }

    private func isNeeded(_ claim: Claims.Claim) -> Bool {
        if case .part(let file, _) = claim, files.contains(file) { return true }
        return names.contains(claim)
    }
}
