// SPDX-License-Identifier: Apache-2.0
package import Convergence
import Core
package import FoundationEssentials
import NodeAPI
package import NodeProtocols
import SystemPackage

extension UndoRecord {
    /// Gives kernel settings their former values ahead of a run, whose downloads and tasks may depend on them.
    ///
    /// Those are the withdrawn ones, and those that return to their last value or to that of a task which is not
    /// `revocable`.
    package mutating func restoreSysctls(
        besides tasks: [any NodeTask],
        revocable: [any NodeTask],
        at now: Date,
        on node: any NodeWriter
    ) async throws {
        guard !entries.isEmpty else { return }
        let before = self
        for (name, restoration) in sysctlRestorations(besides: tasks) {
            for step in restoration.plan(from: try await restoration.find(on: node)) {
                do { try await restoration.apply(step, on: node) } catch let refusal as Failure {
                    // Some, such as kernel.modules_disabled, go only one way.
                    let reason = "\(restoration.key) keeps its value until the next boot: \(refusal.message)"
                    entries[name] = Entry(left: Left(reason: reason, since: now))
                }
            }
        }
        if self != before { try await write(on: node) }
        let own = Self.names(of: revocable)
        for case let setting as SysctlTask in tasks where setting.ensure == .present {
            guard let name = Self.name(of: setting), let values = entries[name]?.values, values.last != setting.value,
                values.contains(setting.value) || !own.contains(name)
            else { continue }
            // Its task reports a failure.
            try? await node.setSysctl(setting.key.description, to: setting.value)
        }
    }

    /// The same tasks, but those that are about to be withdrawn take a file as it is if somebody else has changed it.
    package func sparing(
        _ leaving: Set<TaskID>,
        among tasks: [any NodeTask],
        on node: any NodeReader
    ) async throws -> [any NodeTask] {
        var tasks = tasks
        for case (let index, let task as FileTask) in tasks.enumerated() where leaving.contains(task.id) {
            guard try await node.status(of: task.path)?.kind == .regular,
                let present = try await node.trace(of: task.path)?.digest,
                entries[Self.name(of: task.path)]?.file?.isForeign(present) == true
            else { continue }
            tasks[index] = FileTask(
                task.path,
                content: .file(task.path, sha256: present),
                secret: true,
                id: task.id,
                after: task.after
            )
        }
        return tasks
    }

    /// A run of a list that also undoes the tasks that it no longer has.
    package func run(of tasks: [any NodeTask], as list: String, on node: any NodeWriter) async throws -> ListRun {
        let gone = withdrawn(from: tasks)
        guard !gone.isEmpty else { return try ListRun(list: list, tasks: tasks, on: node) }
        var restorations: [any NodeTask] = []
        var (withdrawn, released): (Set<String>, Set<String>) = ([], [])
        for (_, entry) in gone {
            if let file = entry.file, file.isForeign(try await node.trace(of: FilePath(file.path))?.digest) {
                released.formUnion(entry.keys + [Removal.key(of: FileTask(FilePath(file.path), contents: "")) ?? ""])
                continue
            }
            withdrawn.formUnion(entry.keys)
            for task in try entry.tasks() {
                let paths = task is ServiceTask ? [] : task.claims.ownedPaths + task.claims.clears
                guard !paths.contains(where: { Self.isManaged($0, by: tasks + restorations) }) else { continue }
                restorations.append(task)
            }
        }
        // What is put back is not the list's, even if the run has to create it.
        released.formUnion(restorations.compactMap(Removal.key))
        let settings: [any NodeTask] = sysctlRestorations(besides: tasks).map(\.task)
        var run = try ListRun(
            list: list,
            tasks: settings + restorations + tasks.map { Self.following(restorations, $0) },
            releasing: released,
            on: node
        )
        run.withdrawn = withdrawn
        return run
    }

    /// Ends the undoing as far as such a run has come, and notes what it has had to leave.
    package mutating func finish(
        after report: ConvergeReport,
        of tasks: [any NodeTask],
        revocable: [any NodeTask],
        at now: Date,
        on node: any NodeWriter
    ) async throws {
        guard !entries.isEmpty else { return }
        let before = entries
        let lasting = Self.names(of: tasks).subtracting(Self.names(of: revocable))
        entries = entries.filter { name, entry in
            !lasting.contains(name) && abs(now.timeIntervalSince(entry.left?.since ?? now)) < Self.warningPeriod
        }
        for (name, entry) in entries where entry.left != nil {
            // Somebody has put it right.
            guard let file = entry.file, try await node.trace(of: FilePath(file.path))?.digest == file.before else {
                continue
            }
            entries[name] = nil
        }
        for (name, entry) in withdrawn(from: tasks) {
            let remains = try await remains(of: entry, named: name, besides: tasks, on: node)
            let hasFailed = report.tasks.contains { $0.id.name == name && !$0.isAsDeclared }
            switch remains {
            case .left(let reason): entries[name] = Entry(file: entry.file, left: Left(reason: reason, since: now))
            case .nothing where !hasFailed: entries[name] = nil
            case .unfinished(let reason) where !report.failed:
                entries[name] = reason.map { Entry(left: Left(reason: $0, since: now)) }
            case .nothing, .unfinished: break
            }
        }
        guard entries != before else { return }
        try await write(on: node)
        // The copy of a file that has been left may be the only one.
        for (name, entry) in before where entries[name] == nil && entry.left == nil {
            try await node.remove(Self.copy(for: name))
        }
    }

    /// What a run has left of a withdrawn task.
    private enum Remains {
        case nothing
        case left(String)
        /// Only a run without failures ends it; with what to say if it is still like this then.
        case unfinished(String?)
    }

    private func remains(
        of entry: Entry,
        named name: String,
        besides tasks: [any NodeTask],
        on node: any NodeReader
    ) async throws -> Remains {
        let unknown = "since what was there before is not known"
        if let value = entry.values?.last {
            let key = SysctlKey(String(name.drop { $0 != ":" }.dropFirst()))
            guard let live = try await SysctlRestoration.live(key, on: node),
                SysctlValue(live, of: key) == SysctlValue(value, of: key)
            else { return .nothing }
            return entry.sysctls.isEmpty
                ? .left("\(key) keeps its value until the next boot, \(unknown)") : .unfinished(nil)
        }
        guard let file = entry.file, !Self.isManaged(FilePath(file.path), by: tasks) else { return .unfinished(nil) }
        let present = try await node.trace(of: FilePath(file.path))?.digest
        if file.isForeign(present) {
            let saved = entry.restorations.first?["file"]
            let copy = saved?["source"]?.string.map {
                "; its original, which had mode \(saved?["mode"]?.string ?? ""), is \($0)"
            }
            return .left("\(file.path) stays, since somebody else has changed it\(copy ?? "")")
        }
        if present == file.before { return name == Self.name(of: FilePath(file.path)) ? .nothing : .unfinished(nil) }
        guard present != nil else { return .unfinished(nil) }
        return entry.isUnknown == true
            ? .left("\(file.path) stays, \(unknown)") : .unfinished("\(file.path) stays as nodeup has written it")
    }

    private func withdrawn(from tasks: [any NodeTask]) -> [(key: String, value: Entry)] {
        guard !entries.isEmpty else { return [] }
        let declared = Self.names(of: tasks)
        return entries.filter { !declared.contains($0.key) && $0.value.left == nil }.sorted { $0.key < $1.key }
    }

    /// In the order in which the settings change each other.
    private func sysctlRestorations(besides tasks: [any NodeTask]) -> [(name: String, task: SysctlRestoration)] {
        var taken = Set(tasks.compactMap { ($0 as? SysctlTask)?.key })
        var all: [(name: String, task: SysctlRestoration)] = []
        for (name, entry) in withdrawn(from: tasks) {
            for (key, value) in entry.sysctls where taken.insert(SysctlKey(key)).inserted {
                all.append((name, SysctlRestoration(key: SysctlKey(key), value: value)))
            }
        }
        return all.sorted { ($0.task.key.rank, $0.name) < ($1.task.key.rank, $1.name) }
    }

    /// Whether some tasks decide what is at a path.
    private static func isManaged(_ path: FilePath, by tasks: [any NodeTask]) -> Bool {
        tasks.map(\.claims).contains { claims in
            (claims.ownedPaths + claims.carries).contains { $0.isWithin(path) }
                || claims.clears.contains { path.isWithin($0) }
        }
    }

    /// The same task, which restarts if it is a service that reads one of the files that are put back.
    private static func following(_ restorations: [any NodeTask], _ task: any NodeTask) -> any NodeTask {
        guard var service = task as? ServiceTask else { return task }
        let read = restorations.filter { !service.reads.isDisjoint(with: $0.claims.ownedPaths) }
        service.restartOn += read.map(\.id)
        return service
    }
}

extension UndoRecord.File {
    /// Whether something is at the path that has neither been there before nor been declared.
    fileprivate func isForeign(_ present: String?) -> Bool {
        present.map { $0 != before && !written.contains($0) } ?? false
    }
}

extension UndoRecord.Entry {
    /// The tasks that put back its file and its unit.
    fileprivate func tasks() throws -> [any NodeTask] {
        let all = restorations + [file?.restoration].compactMap(\.self)
        guard !all.isEmpty else { return [] }
        let document: JSONValue = ["tasks": .array(all)]
        return try TasksFile.parse(document.encoded(), name: UndoRecord.path.string).map { task -> any NodeTask in
            guard var link = task as? SymlinkTask else { return task }
            link.replacesFile = true
            return link
        }
    }
}
