// SPDX-License-Identifier: Apache-2.0
import Convergence
import FoundationEssentials
import NodeProtocols

/// What becomes of the objects that a list created but no longer has.
struct Pruning: Sendable {
    /// An object that is no longer the one that was created.
    private struct Left: Sendable {
        let id: TaskID
        let reason: String
    }

    /// The removals; an object goes before whatever it needed when it was created.
    let graph: NodeTaskGraph
    /// The ownership keys of all these objects, whether they are removed or left.
    let keys: [TaskID: ByteString]
    private let left: [Left]

    /// Decides which objects are removed.
    init(
        _ orphans: [(key: ByteString, task: any DeclaredTask)],
        in record: OwnershipRecord,
        on node: any NodeReader
    ) async throws {
        let keys = Dictionary(orphans.map { ($0.task.id, $0.key) }, uniquingKeysWith: { first, _ in first })
        var removals: [any DeclaredTask] = []
        var left: [Left] = []
        for (key, task) in orphans {
            if let reason = try await Self.replacement(of: task, record.marks[key]?.trace, on: node) {
                left.append(Left(id: task.id, reason: reason))
            } else {
                removals.append(task)
            }
        }
        let paths = Set(removals.flatMap(\.claims.clears))
        var tasks: [any DeclaredTask] = []
        for task in removals {
            guard var directory = task as? DirectoryTask else {
                tasks.append(task)
                continue
            }
            directory.expendable = paths
            if let found = try await directory.find(on: node), found.holdsOthers {
                left.append(Left(id: task.id, reason: "\(directory.path) contains something else"))
            } else {
                tasks.append(directory)
            }
        }
        graph = try Self.reversed(tasks, keys, record)
        self.keys = keys
        self.left = left
    }

    /// What somebody has put in the place of an object, if that can be told.
    static func replacement(
        of task: any DeclaredTask,
        _ trace: String?,
        on node: any NodeReader
    ) async throws -> String? {
        guard let trace, let task = task as? any TraceableTask, let now = try await task.trace(on: node) else {
            return nil
        }
        return now.digest == trace ? nil : now.clause
    }

    /// Orders removals in the reverse of the order in which the objects were created.
    ///
    /// The claims of the removals take precedence: a unit goes after its drop-ins, since systemd then reads it again.
    private static func reversed(
        _ tasks: [any DeclaredTask],
        _ keys: [TaskID: ByteString],
        _ record: OwnershipRecord
    ) throws -> NodeTaskGraph {
        let plain = try NodeTaskGraph(tasks.map { $0 as any NodeTask })
        let ids = Dictionary(keys.map { ($0.value, $0.key) }, uniquingKeysWith: { first, _ in first })
        var users: [TaskID: [TaskID]] = [:]
        for (place, task) in plain.tasks.enumerated() {
            let claimed = Set(plain.dependencies[place].map { plain.tasks[$0].id })
            for need in keys[task.id].flatMap({ record.marks[$0]?.needs }) ?? [] {
                if let id = ids[need], !claimed.contains(id) { users[id, default: []].append(task.id) }
            }
        }
        let ordered: [any NodeTask] = tasks.map { task in
            let earlier = users[task.id] ?? []
            var task = task
            task.after += earlier
            return task
        }
        // Both orders together may form a cycle.
        return (try? NodeTaskGraph(ordered)) ?? plain
    }

    /// The objects that are left, as entries of a plan.
    var entries: [Plan.Entry] {
        left.map { Plan.Entry(id: $0.id, action: .none, changes: [], failure: nil, note: Self.note($0)) }
    }

    /// The objects that are left, as the report of a run.
    func report(at time: Date) -> ConvergeReport {
        let records = left.map { left in
            TaskRecord(
                id: left.id,
                outcome: .converged,
                changes: [],
                attempts: 0,
                start: time,
                end: time,
                note: Self.note(left)
            )
        }
        return ConvergeReport(tasks: records, started: time, ended: time)
    }

    private static func note(_ left: Left) -> String { "left as it is: \(left.reason)" }
}
