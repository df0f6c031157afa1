// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import NodeOS
import SystemPackage

/// Tells `nodeup monitor` why `nodeup follow` cannot read the store, which starts no run and so reaches no report.
enum FollowNote {
    /// nodeup-monitor.service makes the directory.
    static let path: FilePath = "/run/kopslite/monitor/follow.json"

    static func read(on node: any NodeReader) async throws -> AgentFailure? { try await node.note(at: path) }

    /// Keeps the outcome of a check, and writes nothing while that stays the same.
    static func keep(_ failure: AgentFailure?, on node: any NodeWriter) async {
        do { if try await read(on: node) == failure { return } } catch { Console.warn(error) }
        if let failure {
            try? await node.write(note: failure, to: path)
        } else {
            try? await node.remove(path)
        }
    }
}
