// SPDX-License-Identifier: Apache-2.0
public import Convergence
public import NodeProtocols
package import SystemPackage

/// Runs a list of tasks, with a journal and a record of what it creates.
///
/// ``TaskGraph`` works without either; they make it possible to explain and clean up a machine later.
public struct ListRun: Sendable {
    /// Options of a run.
    public struct Request: Sendable {
        /// Whether to remove what earlier runs of this list created and the list no longer has.
        public var prunes: Bool
        /// The digest of the approved plan; `nil` allows every change.
        public var expected: String?

        /// Creates a request.
        public init(prunes: Bool = false, expected: String? = nil) {
            self.prunes = prunes
            self.expected = expected
        }
    }

    let list: String
    package let tasks: [any NodeTask]
    let node: any NodeWriter
    let graph: NodeTaskGraph
    /// The tasks' ownership keys.
    let keys: [TaskID: String]
    /// The ownership keys of the orphans that some of the tasks remove.
    var tidied: [TaskID: ByteString] = [:]
    /// The ownership keys of the orphans that are removed even if the request does not prune.
    var withdrawn: Set<String> = []
    /// The ownership keys of objects that are not the list's, whatever its record says.
    let released: Set<String>

    /// Prepares a run.
    ///
    /// - Parameters:
    ///   - list: The name, on one line, under which created objects are recorded.
    ///   - tasks: The declared tasks.
    ///   - node: The machine.
    /// - Throws: ``Failure`` as ``TaskGraph/init(declared:)``.
    public init(list: String, tasks: [any NodeTask], on node: any NodeWriter) throws {
        try self.init(list: list, tasks: tasks, releasing: [], on: node)
    }

    init(list: String, tasks: [any NodeTask], releasing released: Set<String>, on node: any NodeWriter) throws {
        let tasks = Self.sparingGroups(tasks)
        self.released = released
        self.list = list
        self.tasks = tasks
        self.node = node
        graph = try NodeTaskGraph(tasks)
        keys = Dictionary(
            tasks.compactMap { task in Removal.key(of: task).flatMap { released.contains($0) ? nil : (task.id, $0) } },
            uniquingKeysWith: { first, _ in first }
        )
    }

    /// The tasks, where a user that is removed leaves behind the group of its name if another task needs it.
    private static func sparingGroups(_ tasks: [any NodeTask]) -> [any NodeTask] {
        guard tasks.contains(where: { ($0 as? UserTask)?.ensure == .absent }) else { return tasks }
        let present = tasks.filter { ($0 as? any DeclaredTask)?.ensure != .absent }
        let needed = Set(present.map(\.claims).flatMap { $0.owns + $0.uses })
        return tasks.map { task in
            guard let user = task as? UserTask else { return task }
            return user.sparingGroup(in: needed)
        }
    }

    /// The file that records what the runs of a list have created.
    package static func record(of list: String) -> FilePath { OwnershipRecord.path(of: list) }

    var declared: Set<ByteString> { Set(keys.values.map { ByteString($0) }) }

    /// Plans a run without changing anything.
    ///
    /// - Parameter request: The options.
    /// - Returns: The plan, including removals.
    /// - Throws: ``Failure`` if the ownership record cannot be read, or `CancellationError`.
    public func plan(_ request: Request = Request()) async throws -> Plan {
        let plan = try await graph.ordered(on: node).plan(on: node)
        guard request.prunes || !withdrawn.isEmpty else { return plan }
        let removal = try await pruning(try await recovered(try await OwnershipRecord.read(list, on: node)), request)
        return Plan(entries: plan.entries + (try await removal.graph.plan(on: node)).entries + removal.entries)
    }

    /// Brings the machine into the declared state.
    ///
    /// - Parameters:
    ///   - request: The options.
    ///   - pid: The ID of this process, for the journal.
    ///   - options: How to execute the tasks.
    ///   - observer: Follows the progress.
    /// - Returns: The outcome of every task, including failures.
    /// - Throws: ``Failure`` `plan-outdated` if the plan is not the approved one, or the reason why no journal can be
    ///   written; nothing has been changed in either case.
    public func converge(
        _ request: Request = Request(),
        pid: Int32,
        options: ConvergeOptions = ConvergeOptions(),
        observer: (any ConvergeObserver)? = nil
    ) async throws -> ConvergeReport {
        async let stored = OwnershipRecord.read(list, on: node)
        async let history = RunHistory(on: node, isLive: { _ in false })
        let graph = try await graph.ordered(on: node)
        var options = options
        if let expected = request.expected { options.approved = try await approved(expected, request) }
        var record = try await stored
        // The journal about to be replaced may hold the only trace of objects that an interrupted run created.
        if try await history?.unrecorded != nil {
            record = try await recovered(record)
            try await record.write(on: node)
        }

        try await noteDropped(in: &record)
        let written = record
        let removal = request.prunes || !withdrawn.isEmpty ? try await pruning(record, request) : nil
        let journal = RunJournal(on: node, keys: keys, now: options.now)
        try await journal.begin(list: list, pid: pid, total: graph.count + (removal?.keys.count ?? 0))
        let early = try await withdrawServices(in: &record, options, observer, journal)
        var report = await graph.converge(
            on: node,
            reader: node,
            options: options,
            observer: observer,
            journal: journal
        )
        record.note(declared: declared, created: try await created(journal, report))
        try await describe(report, of: graph, in: &record)
        // Whatever appears in their place later is somebody else's.
        for task in report.tasks where task.isAsDeclared {
            if let key = tidied[task.id] { record.marks[key] = nil }
        }
        if let early { report = early.followed(by: report) }
        if removal != nil {
            // Decided again, because somebody may have changed an object since the run began.
            let removal = try await pruning(record, request, except: early == nil ? [] : withdrawnServices)
            let removed = await prune(removal, unless: report, options, observer, journal)
            for task in removed.tasks where task.isAsDeclared {
                record.marks[removal.keys[task.id] ?? ""] = nil
            }
            report = report.followed(by: removed)
        }
        if record != written || record.marks.isEmpty { try await record.write(on: node) }
        try await journal.finish(failed: report.failed, summary: report.summary)
        return report
    }

    private func approved(_ expected: String, _ request: Request) async throws -> Plan {
        let plan = try await plan(request)
        try plan.require(digest: expected)
        return plan
    }
}
