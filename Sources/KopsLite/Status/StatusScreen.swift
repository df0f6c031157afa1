// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Foundation
import Validation

/// A cluster's status in at most 24 lines of 100 columns.
struct StatusScreen {
    private static let (height, width) = (24, 100)
    /// The width of the column that names the topics.
    private static let margin = 10

    let status: ClusterStatus

    var lines: [String] {
        let topics: [(String, [String])] = [
            ("Change", listed(status.changes, in: 2, or: "none is under way")), ("Add-ons", addons),
            ("Pods", listed(status.waitingPods?.map { "\($0.name) waits: \($0.reason)" }, in: 2, or: "none waits")),
            ("Backup", backup), ("Problems", findings(status.problems, in: 3)),
            ("Warnings", findings(status.warnings, in: status.problems.isEmpty ? 3 : 1)), ("Next", next),
        ]
        let below = topics.flatMap { topic, lines in
            lines.enumerated().map { Self.padded($0 == 0 ? topic : "", to: Self.margin) + $1 }
        }
        let all = [verdict, ""] + machines(in: Self.height - 3 - below.count) + [""] + below
        return all.map { Self.cut($0, to: Self.width) }
    }

    private var verdict: String {
        switch status.verdict {
        case .ready: "Your cluster \(status.cluster) is ready"
        case .notReady: "Your cluster \(status.cluster) is not ready: \(Count.of(status.problems.count, "problem"))"
        case .unknown: "Your cluster \(status.cluster) could not be checked in time"
        }
    }

    private func machines(in room: Int) -> [String] {
        let all = status.machines
        var notes = status.hasAllMachines ? [] : ["the cloud does not answer, so there may be others"]
        guard !all.isEmpty else { return [status.hasAllMachines ? "It has no machines." : "Its machines are unknown."] }
        let shown = all.count + notes.count < room ? all[...] : all.prefix(room - 2)
        let states = Dictionary(grouping: all.dropFirst(shown.count), by: \.state).sorted { $0.key < $1.key }
        if !states.isEmpty {
            let counts = states.map { "\($0.value.count) \($0.key)" }.joined(separator: ", ")
            notes.insert("and \(all.count - shown.count) more: \(counts)", at: 0)
        }
        let rows = [["MACHINE", "ROLE", "STATE", "RELEASE", "CORDONED", "FREE DISK"]] + shown.map(Self.cells)
        let widths = rows[0].indices.map { column in (rows.map { $0[column].count }.max() ?? 0) + 2 }
        return rows.map { zip($0.dropLast(), widths).map(Self.padded).joined() + ($0.last ?? "") }
            + (notes.isEmpty ? [] : [notes.joined(separator: "; ")])
    }

    private static func cells(of machine: MachineStatus) -> [String] {
        let phase = ["unknown", "not-joined"].contains(machine.state) ? machine.phase : nil
        let disk = machine.disk.map { disk in
            String(format: "%.1f GiB (%.0f%%)", Double(disk.free) / 0x1p30, Double(disk.free) / Double(disk.size) * 100)
        }
        // The names of a cloud's machines differ at their ends.
        let name = machine.name.count > 28 ? "…" + machine.name.suffix(27) : machine.name
        return [
            name, machine.role, machine.state + (phase.map { " (\($0))" } ?? ""), machine.release ?? "unknown",
            machine.isCordoned.map { $0 ? "yes" : "no" } ?? "unknown", disk ?? "unknown",
        ]
    }

    /// The healthy add-ons come last, on one line.
    private var addons: [String] {
        guard let all = status.addons else { return ["unknown"] }
        let healthy = all.filter { $0.state == .healthy }.map(\.name)
        let others = all.filter { $0.state != .healthy }.map { "\($0.name) is \($0.state.rawValue)" }
        let lines = [
            others.joined(separator: ", "),
            healthy.isEmpty ? "" : "\(healthy.count) healthy: \(healthy.joined(separator: ", "))",
        ]
        return all.isEmpty ? ["none"] : lines.filter { !$0.isEmpty }
    }

    private var backup: [String] {
        guard let backup = status.backup else { return ["unknown"] }
        guard let proven = backup.proven else { return ["none is proven"] }
        let store = backup.store ?? ""
        let copy =
            switch backup.copy {
            case .unwanted: "it has no copy, since there is no backupStore"
            case .whole: "its copy is in \(store)"
            case .missing: "it has not been copied to \(store)"
            case .unknown(let reason): "its copy is unknown: \(reason)"
            }
        return [
            "the last proven one is \(Age.old(status.taken.timeIntervalSince(proven.taken))): \(proven.name)", copy,
        ]
    }

    /// Only whole clauses are shown, since a part of a command may do something else.
    private var next: [String] {
        var clauses = (status.next ?? "nothing to do").split(separator: "; ").map(String.init)
        var lines = Self.wrapped(clauses)
        while lines.count > 4, clauses.popLast() != nil {
            lines = Self.wrapped(clauses + ["for more, see kopslite validate cluster \(status.cluster)"])
        }
        return lines
    }

    private func findings(_ all: [ValidationReport.Problem], in room: Int) -> [String] {
        let lines = all.map { finding in
            let fault = finding.message.split(separator: "; ", maxSplits: 1).first ?? ""
            return "\(finding.kind)\(finding.name == status.cluster ? "" : " \(finding.name)"): \(fault)"
        }
        return lines.isEmpty ? [] : listed(lines, in: room, or: "")
    }

    private func listed(_ all: [String]?, in room: Int, or none: String) -> [String] {
        guard let all else { return ["unknown"] }
        guard all.count > room else { return all.isEmpty ? [none] : all }
        let more = " (and \(all.count - room) more)"
        return all.prefix(room - 1) + [Self.cut(all[room - 1], to: Self.width - Self.margin - more.count) + more]
    }

    /// A clause begins a new line unless all of it fits, so that a command is broken only if no line holds it.
    private static func wrapped(_ clauses: [String]) -> [String] {
        let room = width - margin
        var lines: [String] = []
        for (index, clause) in clauses.enumerated() {
            let text = clause + (index < clauses.count - 1 ? ";" : "")
            for piece in text.count <= room ? [text[...]] : text.split(separator: " ") {
                if let last = lines.last, last.count + piece.count < room {
                    lines[lines.count - 1] += " \(piece)"
                } else {
                    lines.append(String(piece))
                }
            }
        }
        return lines
    }

    /// Machines choose much of the text, which may have line breaks and tabs.
    private static func cut(_ text: String, to count: Int) -> String {
        let line = String(text.map { $0.isWhitespace ? " " : $0 })
        return line.count > count ? line.prefix(count - 1) + "…" : line
    }

    private static func padded(_ text: String, to count: Int) -> String {
        text + String(repeating: " ", count: max(0, count - text.count))
    }
}
