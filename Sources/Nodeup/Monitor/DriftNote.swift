// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import NodeOS
import SystemPackage

/// What `nodeup drift` leaves for `nodeup monitor`, until the next boot.
struct DriftNote: Codable, Sendable {
    /// nodeup-monitor.service makes the directory.
    static let path: FilePath = "/run/kopslite/monitor/drift.json"

    /// The number of tasks that differ.
    var tasks: Int
    /// The start of the last run before the check.
    var lastRun: Date?

    static func read(on node: any NodeReader) async throws -> Self? { try await node.note(at: path) }

    /// Ignores errors, since the report to the store matters more.
    static func write(_ report: DriftReport, on node: any NodeWriter) async {
        let status = await StatusReporter.newest(on: node)
        let note = Self(tasks: report.differenceCount, lastRun: status?.started)
        try? await node.write(note: note, to: path)
    }
}
