// SPDX-License-Identifier: Apache-2.0
package import Convergence
import Core

/// Plans and applies cloud objects by calling the cloud itself.
///
/// The plan is computed from one snapshot, and only an object that was written to is read again. A replacement is a
/// deletion followed by a creation, and changes every attribute that refers to the replaced object.
package struct DirectTarget<Reader: Sendable, Writer: Sendable>: Sendable {
    package typealias Object = any CloudObject<Reader, Writer>
    private typealias Graph = TaskGraph<CloudView<Reader>, (cloud: Writer, view: CloudView<Reader>)>
    private typealias Planned = (task: Graph.Item, change: PlanEntry?)

    private let graph: Graph
    private var planned: [TaskID: PlanEntry] = [:]

    /// The plan, sorted by resource; empty if everything is as declared.
    package var changes: [PlanEntry] { graph.ids.compactMap { planned[$0] }.sorted() }

    /// Plans without calling the cloud.
    ///
    /// - Parameters:
    ///   - declared: The objects that should exist.
    ///   - found: The snapshot. Whatever is in it and not declared is deleted, so leave out what must be kept.
    /// - Throws: `Failure` if an object refuses its change, a reference is unknown, or there is no valid order.
    package init(declared: [Object], found: [Object]) throws {
        var existing: [ResourceReference: Object] = [:]
        var referrers: [ResourceReference: [ResourceReference]] = [:]
        for object in found {
            existing[object.reference] = object
            for other in object.references { referrers[other, default: []].append(object.reference) }
        }
        var replaced: Set<ResourceReference> = []
        while let next = try declared.first(where: { try Self.needsReplacing($0, existing[$0.reference], replaced) }) {
            replaced.insert(next.reference)
        }
        let renewed = try replaced.union(
            declared.filter { try Self.needsVersion($0, existing[$0.reference], replaced) }.map { $0.reference }
        )
        let deleted = Set(existing.keys).subtracting(declared.map { $0.reference }).union(replaced)

        var deletions: [Planned] = []
        for object in found where deleted.contains(object.reference) {
            // Referrers are deleted or updated first, except those that have to wait for the replacement.
            let first = referrers[object.reference, default: []]
                .filter { deleted.contains($0) || !replaced.contains(object.reference) }
            deletions.append(try Self.deletion(object, after: first.map { $0.task(deleting: deleted.contains($0)) }))
        }
        let writes: [Planned] = try declared.map { try Self.write($0, existing[$0.reference], replaced, renewed) }
        // Where references leave the order open, old machines go before new ones come.
        let all: [Planned] =
            writes.filter { $0.task.after.isEmpty } + deletions + writes.filter { !$0.task.after.isEmpty }
        graph = try Graph(declared: all.map { $0.task })
        for (task, change) in all { planned[task.id] = change }
    }

    /// Makes the planned changes, and reports each one as it starts; a failure stops only what depends on it.
    ///
    /// Making fewer changes than were approved is fine. With `reportsWhenDone`, a change is reported once it has succeeded.
    ///
    /// - Throws: `Failure` `plan-outdated` if a change was not approved, or else the first failure in order.
    package func apply(
        on writer: Writer,
        reader: Reader,
        approved: [PlanEntry],
        options: ConvergeOptions = ConvergeOptions(),
        reportsWhenDone: Bool = false,
        progress: (PlanEntry) -> Void
    ) async throws {
        let plan = approval(of: approved)
        // The engine checks each task as it runs, which is too late for what has been deleted by then.
        try check(approved: approved)

        let (reported, continuation) = AsyncStream.makeStream(of: TaskID.self)
        @Sendable func run() async -> ConvergeReport {
            defer { continuation.finish() }
            var options = options
            options.approved = plan
            let view = CloudView(reader)
            let observer = ProgressObserver(
                planned: Set(planned.keys),
                reported: continuation,
                reportsWhenDone: reportsWhenDone
            )
            return await graph.converge(on: (writer, view), reader: view, options: options, observer: observer)
        }
        try await Activity.counting(planned.count) {
            // In a separate task, since `progress` must be called from this one.
            async let report = run()
            for await id in reported {
                if let change = planned[id] { progress(change) }
            }
            if let failure = await report.rootFailures.first?.failure { throw failure }
        }
    }

    /// Throws `plan-outdated` if a change was not approved.
    package func check(approved: [PlanEntry]) throws {
        let approval = Approval(approval(of: approved))
        for id in graph.ids { try approval.check(planned[id]?.approves ?? [], of: id) }
    }

    private func approval(of approved: [PlanEntry]) -> Plan {
        Plan(entries: approved.map { $0.resolved(by: planned[$0.approval.id]).approval })
    }

    /// Whether an object gets a new version.
    private static func needsVersion<Kind: CloudObject<Reader, Writer>>(
        _ object: Kind,
        _ found: Object?,
        _ replaced: Set<ResourceReference>
    ) throws -> Bool {
        guard Kind.isVersioned, let found = found?.matching(object) else { return false }
        return try ObjectTask(object: object, snapshot: .init(found, without: replaced)).change() != nil
    }

    /// Whether an object has to be added to those that are replaced.
    private static func needsReplacing<Kind: CloudObject<Reader, Writer>>(
        _ object: Kind,
        _ found: Object?,
        _ replaced: Set<ResourceReference>
    ) throws -> Bool {
        guard !replaced.contains(object.reference), let found = found?.matching(object), found.isComplete else {
            return false
        }
        let task = ObjectTask(object: object, snapshot: .init(found, without: replaced))
        return try task.plan(from: task.snapshot).contains { !$0.fields.isDisjoint(with: Kind.immutable) }
    }

    private static func write<Kind: CloudObject<Reader, Writer>>(
        _ object: Kind,
        _ found: Object?,
        _ replaced: Set<ResourceReference>,
        _ renewed: Set<ResourceReference>
    ) throws -> Planned {
        let isReplaced = replaced.contains(object.reference)
        let old = isReplaced ? nil : found?.matching(object)
        var task = ObjectTask(object: object, snapshot: old.map { .init($0, without: renewed) })
        task.after = object.references.map { $0.task(deleting: false) }.sorted()
        if isReplaced { task.after.append(object.reference.task(deleting: true)) }
        return (task, try task.change())
    }

    private static func deletion(_ object: some CloudObject<Reader, Writer>, after: [TaskID]) throws -> Planned {
        let task = ObjectTask(object: object, snapshot: .init(object), deletes: true, after: after)
        return (task, try task.change())
    }
}

private struct ProgressObserver: ConvergeObserver {
    let planned: Set<TaskID>
    let reported: AsyncStream<TaskID>.Continuation
    let reportsWhenDone: Bool

    func taskStarted(_ id: TaskID) async {
        if !reportsWhenDone { reported.yield(id) }
    }

    func taskFinished(_ record: TaskRecord) async {
        switch record.outcome {
        case .changed, .converged:
            if planned.contains(record.id) { Activity.countObject() }
            if reportsWhenDone { reported.yield(record.id) }
        case .failed, .notReached: break
        }
    }
}
