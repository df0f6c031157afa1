// SPDX-License-Identifier: Apache-2.0
import ClusterState

/// What a wait for a valid cluster says: one short line of progress, and a problem's own words only once it is late.
///
/// Every problem of a cluster that is starting well goes away by itself, so its advice would mislead.
struct WaitProgress {
    /// Longer than a machine takes from its launch until it is a ready node, on most clouds.
    static let lateness = Duration.seconds(180)
    private static let width = 80

    private var since: [String: Duration] = [:]
    private var said = ""
    /// The code of the failure that was last said about each subject; empty for a problem without one.
    private var advised: [String: Substring] = [:]

    /// The lines that have not been said yet.
    mutating func lines(about problems: [ValidationReport.Problem], at now: Duration) -> [String] {
        let subjects = Set(problems.map(\.subject)).sorted()
        since = subjects.reduce(into: [:]) { $0[$1] = since[$1] ?? now }
        advised = advised.filter { since[$0.key] != nil }
        var lines: [String] = []
        let progress = "waiting for " + Self.listing(subjects)
        if progress != said { lines.append(progress) }
        said = progress
        // One at a time, since the first is usually the cause of the others.
        if let late = problems.first(where: { now - (since[$0.subject] ?? now) >= Self.lateness }) {
            let code = late.message.firstMatch(of: /\[[a-z-]+\]/)?.output ?? ""
            if advised.updateValue(code, forKey: late.subject) != code {
                lines.append("\(late.subject) is late: \(late.message)".onOneLine)
            }
        }
        return lines
    }

    private static func listing(_ subjects: [String]) -> String {
        var shown = subjects.prefix(3)
        while shown.count > 1, shown.joined(separator: ", ").count > width - 24 { shown.removeLast() }
        return shown.joined(separator: ", ")
            + (subjects.count > shown.count ? " and \(subjects.count - shown.count) more" : "")
    }
}
