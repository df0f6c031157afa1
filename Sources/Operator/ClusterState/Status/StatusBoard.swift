// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import FoundationEssentials
package import StateStore

/// The reports of a cluster's machines.
package struct StatusBoard: Sendable, Equatable {
    /// All reports, sorted by machine and agent.
    package var reports: [AgentStatus] { didSet { byMachine = Dictionary(grouping: reports, by: \.instance) } }
    /// The keys of unreadable reports, sorted.
    package var damaged: [String]
    /// Why the store has not answered for a report, by its key; only a partial read has any.
    package private(set) var outages: [String: StoreError] = [:]
    private var byMachine: [String: [AgentStatus]]

    package init(reports: [AgentStatus] = [], damaged: [String] = []) {
        (self.reports, self.damaged) = (reports, damaged)
        byMachine = Dictionary(grouping: reports, by: \.instance)
    }

    /// Reads all reports, or those of one machine, skipping those that are deleted meanwhile.
    ///
    /// Only a chart needs the spans, which take most of the time to decode.
    package static func read(
        of cluster: String,
        in store: any StateStore,
        machine: String? = nil,
        withSpans: Bool = false,
        isPartial: Bool = false
    ) async throws -> StatusBoard {
        let layout = ClusterLayout(clusterName: cluster)
        let keys = try await store.list(machine.map(layout.statuses(on:)) ?? layout.statuses())
            .filter { $0.parts.last?.hasSuffix(".json") == true && $0.parts.last != DriftBoard.name }
            .filter(MachineReport.isPlace)
        let batch = try await ReportBatch.read(keys, in: store, withSpans: withSpans, isPartial: isPartial)
        // If no report can be read, the reader's own access is the likelier cause.
        if let refusal = batch.refusal, batch.reports.isEmpty { throw StoreError.refused(refusal) }
        let reports = batch.reports.sorted { ($0.instance, $0.agent) < ($1.instance, $1.agent) }
        var board = StatusBoard(reports: reports, damaged: batch.damaged)
        board.outages = batch.outages
        return board
    }

    /// The machine's most important report: a failure, or else the one that is furthest from converged.
    package func decisive(of instance: String) -> AgentStatus? {
        byMachine[instance]?.min { Self.rank($0.phase) < Self.rank($1.phase) }
    }

    package func report(of agent: String, on instance: String) -> AgentStatus? {
        byMachine[instance]?.first { $0.agent == agent }
    }

    /// The time since any agent of a machine last reported, in seconds; `nil` if none ever has.
    package func age(of instance: String, at now: Date) -> TimeInterval? {
        byMachine[instance]?.map { $0.age(at: now) }.min()
    }

    /// A machine's status in one line, such as `nodeup converging, task 12 of 40: package:docker.io`.
    package func summary(of instance: String) -> String? {
        guard let report = decisive(of: instance) else { return nil }
        var text = "\(report.agent) \(report.phase.rawValue)"
        if report.tasksTotal > 0, report.phase != .converged {
            text += ", task \(report.tasksDone) of \(report.tasksTotal)"
        }
        return report.activity.isEmpty ? text : "\(text): \(report.activity)"
    }

    private static func rank(_ phase: AgentPhase) -> Int {
        switch phase {
        case .failed: 0
        case .acquiring: 1
        case .downloading: 2
        case .converging: 3
        case .waiting: 4
        case .converged: 5
        }
    }
}

/// What some keys of a ``StatusBoard`` hold, in their order.
private struct ReportBatch: Sendable {
    var reports: [AgentStatus] = []
    var damaged: [String] = []
    var outages: [String: StoreError] = [:]
    /// The last refusal of the store.
    var refusal: StoreRefusal?

    /// How many reports are read at once, at most.
    private static let width = 16
    /// Up to this many reports are read one after the other.
    private static let least = 32

    /// Reads, verifies and decodes reports, those of a large cluster in several batches at once.
    static func read(
        _ keys: [StoreKey],
        in store: any StateStore,
        withSpans: Bool,
        isPartial: Bool
    ) async throws -> ReportBatch {
        guard keys.count > least else { return try await readInOrder(keys, in: store, withSpans, isPartial) }
        let size = max(least, (keys.count + width - 1) / width)
        return try await withThrowingTaskGroup(of: (Int, ReportBatch).self, returning: ReportBatch.self) { group in
            for first in stride(from: 0, to: keys.count, by: size) {
                let share = Array(keys[first...].prefix(size))
                group.addTask {
                    (first, try await ReportBatch.readInOrder(share, in: store, withSpans, isPartial))
                }
            }
            var batches: [(Int, ReportBatch)] = []
            while let batch = try await group.next() { batches.append(batch) }
            var all = ReportBatch()
            for (_, batch) in batches.sorted(by: { $0.0 < $1.0 }) {
                all.reports += batch.reports
                all.damaged += batch.damaged
                all.outages.merge(batch.outages) { $1 }
                all.refusal = batch.refusal ?? all.refusal
            }
            return all
        }
    }

    private static func readInOrder(
        _ keys: [StoreKey],
        in store: any StateStore,
        _ withSpans: Bool,
        _ isPartial: Bool
    ) async throws -> ReportBatch {
        var batch = ReportBatch()
        for key in keys {
            let found: StoredObject?
            do { found = try await store.read(key) } catch StoreError.refused(let reason) {
                // A worker can archive its report, or encrypt it with a key of its own.
                batch.refusal = reason
                batch.damaged.append(key.description)
                continue
            } catch let error as StoreError where isPartial {
                batch.outages[key.description] = error
                continue
            }
            guard let object = found else { continue }
            if let report = MachineReport.status(in: object, at: key, withSpans: withSpans) {
                batch.reports.append(report)
            } else {
                batch.damaged.append(key.description)
            }
        }
        return batch
    }
}
