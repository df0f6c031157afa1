// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeOS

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

    private func isThere(_ key: String) async throws -> Bool {
        guard let removal = try Removal.task(key) else { return false }
        return try await !NodeTaskGraph([removal]).plan(on: node).isEmpty
    }

    /// The removal of what this list created but no longer has, except what another list declares.
    func pruning(_ record: OwnershipRecord) async throws -> Pruning {
        let others = try await OwnershipRecord.others(than: list, on: node)
        let elsewhere = others.flatMap { record in record.marks.filter(\.value.isDeclared).keys.map(\.legible) }
        let orphans = record.orphans(declared: declared)
        let removals = try await Removal.tasks(orphans, sparing: tasks, and: elsewhere, on: node)
        return try await Pruning(removals, in: record, on: node)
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
