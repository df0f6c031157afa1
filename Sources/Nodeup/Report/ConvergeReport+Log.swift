// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeTasks

extension ConvergeReport {
    /// More changes than these are a machine's first run, or as good as that.
    private static let listedChanges = 12

    /// The report for the system's journal: a few changes in full, and many as a line for each kind.
    var logText: String {
        guard changedCount > Self.listedChanges else { return text }
        let kinds = Dictionary(grouping: tasks.filter(\.changed).map(\.id.name)) { $0.prefix { $0 != ":" } }
        let lines = kinds.sorted { $0.key < $1.key }.map { kind, ids in
            let names = ids.map { $0.dropFirst(kind.count + 1) }.joined(separator: ", ")
            return "* \(Count.of(ids.count, "\(kind) task"))" + (names.count <= 200 ? ": \(names)" : "") + "\n"
        }
        let others = ConvergeReport(tasks: tasks.filter { !$0.changed }, started: started, ended: ended)
        return lines.joined() + others.text.dropLast(others.summary.count + 1)
            + "\(summary)\nevery change is in \(RunJournal.path)\n"
    }
}
