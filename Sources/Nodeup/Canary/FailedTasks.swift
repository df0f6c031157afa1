// SPDX-License-Identifier: Apache-2.0
import Convergence
import FoundationEssentials
import NodeOS
import SystemPackage

/// The tasks that have failed in the last run, for which the next change is not to blame.
///
/// - Shape: a JSON list of their IDs at ``path``, which exists only while there are any.
enum FailedTasks {
    static let path: FilePath = "/var/lib/kopslite/failed-tasks.json"

    /// A file that is damaged excuses nothing.
    static func read(on node: any NodeReader) async throws -> [String] { try await node.note(at: path) ?? [] }

    /// A full disk may be why they have failed, and must not hide that.
    static func note(_ report: ConvergeReport, on node: any NodeWriter) async {
        let names = report.rootFailures.map(\.id.name)
        if names.isEmpty {
            try? await node.remove(path)
        } else {
            try? await node.write(note: names, to: path)
        }
    }
}
