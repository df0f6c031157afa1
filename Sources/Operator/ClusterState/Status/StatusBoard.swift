// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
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
        let readings = try await keys.concurrentMap(width: store.width) {
            try await ReportReading($0, in: store, withSpans: withSpans, isPartial: isPartial)
        }
        var (reports, damaged, outages) = ([AgentStatus](), [String](), [String: StoreError]())
        var refusal: StoreRefusal?
        for (key, reading) in zip(keys, readings) {
            switch reading {
            case .report(let report): reports.append(report)
            case .deleted: break
            case .damaged: damaged.append(key.description)
            case .refused(let reason):
                refusal = reason
                damaged.append(key.description)
            case .unread(let error): outages[key.description] = error
            }
        }
        // If no report can be read, the reader's own access is the likelier cause.
        if let refusal, reports.isEmpty { throw StoreError.refused(refusal) }
        reports.sort { ($0.instance, $0.agent) < ($1.instance, $1.agent) }
        var board = StatusBoard(reports: reports, damaged: damaged)
        board.outages = outages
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

/// What one key of a ``StatusBoard`` holds.
private enum ReportReading: Sendable {
    case report(AgentStatus)
    case deleted, damaged
    /// A worker can archive its report, or encrypt it with a key of its own.
    case refused(StoreRefusal)
    case unread(StoreError)

    init(_ key: StoreKey, in store: any StateStore, withSpans: Bool, isPartial: Bool) async throws {
        do {
            let object = try await store.read(key)
            self =
                object.map { MachineReport.status(in: $0, at: key, withSpans: withSpans).map(Self.report) ?? .damaged }
                ?? .deleted
        } catch StoreError.refused(let reason) {
            self = .refused(reason)
        } catch let error as StoreError where isPartial {
            self = .unread(error)
        }
    }
}
