// SPDX-License-Identifier: Apache-2.0
import Convergence
package import NodeProtocols
package import SystemPackage

extension ListRun {
    /// Adds what an interrupted run intended to create but could not record, provided that it now exists.
    func recovered(_ record: OwnershipRecord) async throws -> OwnershipRecord {
        guard let unrecorded = try await RunHistory(on: node, isLive: { _ in false })?.unrecorded,
            unrecorded.list == list
        else { return record }
        var record = record
        // That run may also have changed what it declared.
        for (key, mark) in record.marks where mark.isDeclared { record.marks[key]?.trace = nil }
        for key in unrecorded.keys where try await isThere(key) {
            record.marks[ByteString(key)] = OwnershipRecord.Mark(isCreated: true, isDeclared: true)
        }
        return record
    }

    /// Records what the list has dropped, before a run begins; an interruption would otherwise void its traces.
    func noteDropped(in record: inout OwnershipRecord) async throws {
        let before = record
        for key in record.orphans(declared: declared) { record.marks[ByteString(key)]?.isDeclared = false }
        for key in released { record.marks[ByteString(key)] = nil }
        if record != before { try await record.write(on: node) }
    }

    private func isThere(_ key: String) async throws -> Bool {
        guard let removal = try Removal.task(key) else { return false }
        return try await !NodeTaskGraph([removal]).plan(on: node).isEmpty
    }

    /// The removal of what this list created but no longer has, except what another list declares.
    func pruning(_ record: OwnershipRecord, _ request: Request, except: Set<String> = []) async throws -> Pruning {
        let orphans = record.orphans(declared: declared.union(tidied.values)).filter {
            (request.prunes || withdrawn.contains($0)) && !released.contains($0) && !except.contains($0)
        }
        return try await Pruning(try await removals(of: orphans), in: record, on: node)
    }

    /// The withdrawn units, modules and host names, which hold no data.
    var withdrawnServices: Set<String> {
        withdrawn.filter { key in
            let task = try? Removal.task(key)
            return task is ServiceTask || task is KernelModuleTask || task is HostsBlockTask
        }
    }

    /// Removes those before all else: they may be why other tasks fail, and a unit may need its files to stop.
    func withdrawServices(
        in record: inout OwnershipRecord,
        _ options: ConvergeOptions,
        _ observer: (any ConvergeObserver)?,
        _ journal: RunJournal
    ) async throws -> ConvergeReport? {
        guard !withdrawn.isEmpty else { return nil }
        let removal = try await pruning(record, Request(), except: withdrawn.subtracting(withdrawnServices))
        guard !removal.keys.isEmpty else { return nil }
        let report = await remove(removal, options, observer, journal)
        for task in report.tasks where task.isAsDeclared { record.marks[removal.keys[task.id] ?? ""] = nil }
        return report
    }

    /// The same run, which also removes the files, directories and kernel settings that the list created in some
    /// directories and no longer has, and the withdrawn files that it created anywhere.
    ///
    /// Unlike pruning, this precedes the services that read them, which may not start otherwise, and restarts those.
    package func tidying(_ directories: [FilePath]) async throws -> ListRun {
        let record = try await recovered(try await OwnershipRecord.read(list, on: node))
        let orphans = record.orphans(declared: declared).filter { key in
            guard !released.contains(key), let task = try? Removal.task(key) else { return false }
            if let directory = task as? DirectoryTask {
                let path = directory.path
                let isUsed = tasks.contains { $0.claims.ownedPaths.contains { $0.isWithin(path) } }
                return !isUsed && directories.contains { path != $0 && path.isWithin($0) }
            }
            guard task is FileTask || task is SysctlTask else { return false }
            if withdrawn.contains(key) { return true }
            return task.claims.clears.allSatisfy { path in directories.contains { path.isWithin($0) } }
        }
        guard !orphans.isEmpty else { return self }
        var gone: [any NodeTask] = []
        var removed: [TaskID: ByteString] = [:]
        for (key, task) in try await removals(of: orphans) {
            guard try await Pruning.replacement(of: task, record.marks[key]?.trace, on: node) == nil else { continue }
            gone.append(task)
            removed[task.id] = key
        }
        // A directory stays if it contains anything that does not go with it.
        let paths = Set(gone.flatMap(\.claims.clears))
        let sparing = gone.map { task -> any NodeTask in
            guard var directory = task as? DirectoryTask else { return task }
            directory.expendable = paths
            return directory
        }
        var run = try ListRun(list: list, tasks: tasks + sparing, releasing: released, on: node)
        run.tidied = removed
        run.withdrawn = withdrawn
        return run
    }

    /// Makes objects that one list has created those of another, which removes them when it does not declare them.
    package static func handOver(
        _ objects: [any NodeTask],
        from old: String,
        to new: String,
        on node: any NodeWriter
    ) async throws {
        var giver = try await OwnershipRecord.read(old, on: node)
        let keys = objects.compactMap { Removal.key(of: $0) }.map { ByteString($0) }
        guard keys.contains(where: { giver.marks[$0] != nil }) else { return }
        var taker = try await OwnershipRecord.read(new, on: node)
        for key in keys { taker.marks[key] = giver.marks.removeValue(forKey: key) ?? taker.marks[key] }
        try await taker.write(on: node)
        try await giver.write(on: node)
    }

    private func removals(of orphans: [String]) async throws -> [(key: ByteString, task: any DeclaredTask)] {
        let others = try await OwnershipRecord.others(than: list, on: node)
        let elsewhere = others.flatMap { record in record.marks.filter(\.value.isDeclared).keys.map(\.legible) }
        return try await Removal.tasks(orphans, sparing: tasks, and: elsewhere, on: node)
    }

    /// What the run created: everything it intended to, unless the task failed before the object existed.
    func created(_ journal: RunJournal, _ report: ConvergeReport) async throws -> Set<ByteString> {
        let failed = Set(report.rootFailures.map(\.id))
        var created: Set<ByteString> = []
        for id in await journal.creating {
            guard let key = keys[id] else { continue }
            if failed.contains(id), try await !isThere(key) { continue }
            created.insert(ByteString(key))
        }
        return created
    }

    /// Removes orphans, but only after everything declared has converged, since they may still be needed until then.
    func prune(
        _ pruning: Pruning,
        unless report: ConvergeReport,
        _ options: ConvergeOptions,
        _ observer: (any ConvergeObserver)?,
        _ journal: RunJournal
    ) async -> ConvergeReport {
        if let cause = report.rootFailures.first {
            return pruning.graph.unreached(because: cause.id, at: options.now())
        }
        return await remove(pruning, options, observer, journal)
    }

    private func remove(
        _ pruning: Pruning,
        _ options: ConvergeOptions,
        _ observer: (any ConvergeObserver)?,
        _ journal: RunJournal
    ) async -> ConvergeReport {
        let removed = await pruning.graph.converge(
            on: node,
            reader: node,
            options: options,
            observer: observer,
            journal: journal
        )
        return removed.followed(by: pruning.report(at: options.now()))
    }
}
