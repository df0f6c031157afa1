// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import FoundationEssentials
import Machines

/// What `watch` shows: a row for each machine that is declared or has reported.
struct WatchView: Equatable {
    struct Row: Equatable {
        var name: String
        var role: String
        var phase: String
        var tasks = "-"
        /// The time since the machine last reported.
        var age = "-"
        var lastError = "-"
        var isConverged = false
        /// Whether the machine is declared; others may be deleted already.
        var isDeclared = true

        var cells: [String] { [name, role, phase, tasks, age, lastError] }

        /// Whether the row differs from an earlier one in more than its age.
        func isNews(after other: Row?) -> Bool {
            guard var other else { return true }
            other.age = age
            return self != other
        }
    }

    static let columns = ["NAME", "ROLE", "PHASE", "TASKS", "AGE", "LAST ERROR"]
    private(set) var rows: [Row]

    /// Combines the machines' reports with the number of the current generation, or 0 if there is none, and with the machines
    /// that the cloud has; `nil` or none if it does not know them.
    init(
        cluster: ResolvedCluster,
        board: StatusBoard,
        head: Int = 0,
        launched: [CloudInventory.Machine]? = nil,
        shortages: [GroupShortage] = [],
        now: Date
    ) {
        let machines = cluster.machines
        let declared = Set(machines.map(\.name))
        let others = Set(board.reports.map(\.instance)).subtracting(declared)
        let groups = shortages.map { shortage in
            let phase = shortage.failure == nil ? "launching" : AgentPhase.failed.rawValue
            let name = "instancegroup/\(shortage.group)"
            return Row(name: name, role: shortage.role.rawValue, phase: phase, lastError: shortage.failure ?? "-")
        }
        rows =
            groups
            + (machines.map { machine in
                var row = Self.row(machine.name, machine.role, board, now)
                if let followed = board.report(of: "nodeup", on: machine.name)?.runningGeneration, followed < head {
                    row.waits(for: head, after: followed)
                }
                if let launched, !launched.isEmpty {
                    row.compare(with: launched.first { $0.name == machine.name }, board.decisive(of: machine.name))
                }
                if machine.role == .controlPlane { row.doubt(board.report(of: "protokube", on: machine.name), now) }
                return row
            }
            + others.map { name in
                var row = Self.row(name, board.decisive(of: name)?.role, board, now)
                row.isDeclared = false
                return row
            })
            .sorted { $0.name < $1.name }
    }

    /// The report of a machine that is cut off stays as it was.
    mutating func doubt(_ troubles: [String: NodeTrouble]) {
        for index in rows.indices where rows[index].isConverged {
            guard let trouble = troubles[rows[index].name] else { continue }
            (rows[index].phase, rows[index].lastError) = (trouble.state, trouble.reason)
            rows[index].isConverged = false
        }
    }

    private var declared: [Row] { rows.filter(\.isDeclared) }

    /// Whether all declared machines have converged; false if there are none.
    var isConverged: Bool { !declared.isEmpty && declared.allSatisfy(\.isConverged) }

    /// The machines that have not converged, with the reasons.
    var unfinished: String {
        declared.filter { !$0.isConverged }.map { row in
            row.name + (row.lastError == "-" ? " (\(row.phase))" : " (\(row.phase): \(row.lastError))")
        }.joined(separator: ", ")
    }

    var table: String { Table(Self.columns, rows: rows.map(\.cells), isSorted: false).text }

    private static func row(_ name: String, _ role: InstanceRole?, _ board: StatusBoard, _ now: Date) -> Row {
        var row = Row(name: name, role: role?.rawValue ?? "-", phase: "silent")
        guard let report = board.decisive(of: name) else { return row }
        row.phase = report.phase.rawValue
        row.isConverged = report.phase == .converged
        if report.tasksTotal > 0 { row.tasks = "\(report.tasksDone)/\(report.tasksTotal)" }
        if let age = board.age(of: name, at: now) { row.age = Age.text(age) }
        // One agent's progress must not hide the other's error.
        let failing = ([report] + board.reports.filter { $0.instance == name }).filter { $0.failure != nil }
        let errors = failing.filter { $0.phase != .waiting || $0.failure?.code != "api-server-not-ready" }
        let fault = board.report(of: "nodeup", on: name)?.faults.first
        if fault != nil, row.isConverged {
            row.phase = "unhealthy"
            row.isConverged = false
        }
        if let failure = errors.first?.failure ?? fault {
            row.lastError = "[\(failure.code)] \(failure.message)" + (failure.hint.isEmpty ? "" : "; \(failure.hint)")
        } else if !failing.isEmpty {
            // protokube reports a failure if this takes too long.
            row.lastError = "none; the API server is starting"
        }
        return row
    }
}

extension WatchView.Row {
    /// Reports outlive their machines, and those from before a start say nothing of it.
    fileprivate mutating func compare(with machine: CloudInventory.Machine?, _ report: AgentStatus?) {
        guard isConverged else { return }
        guard let machine, machine.state == "running" else {
            (phase, isConverged) = (machine?.state ?? "missing", false)
            lastError = "the machine \(machine == nil ? "does not exist" : "is not running")"
            return
        }
        guard let launched = machine.launched, let report, report.updated < launched else { return }
        (phase, isConverged) = ("booting", false)
    }

    /// A machine that has converged to an older generation still has to apply the current one.
    fileprivate mutating func waits(for head: Int, after followed: Int) {
        guard isConverged else { return }
        phase = AgentPhase.waiting.rawValue
        let reason = lastError == "-" ? "" : ": \(lastError)"
        lastError = "still runs generation \(followed), but \(head) is current" + reason
        isConverged = false
    }

    /// nodeup's report is from boot, so a control-plane machine only counts as converged while protokube reports as
    /// well.
    fileprivate mutating func doubt(_ report: AgentStatus?, _ now: Date) {
        guard isConverged else { return }
        if let report {
            guard report.isStale(at: now) else { return }
            phase = "silent"
            lastError = "protokube has stopped reporting; check systemctl status protokube on the machine"
        } else {
            phase = AgentPhase.waiting.rawValue
            lastError = "protokube has not reported yet"
        }
        isConverged = false
    }
}
