// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// What a sandboxed service leaves for `nodeup repair`.
struct RepairRequest: Codable, Sendable {
    /// nodeup-monitor.service makes the directory.
    static let path: FilePath = "/run/kopslite/monitor/repair.json"

    /// The start of the last run; a later one makes the request void.
    var run: Date
    /// The verdict to publish.
    var report: HealthReport?
    /// The subjects of the symptoms to repair.
    var repairs: [String] = []
    /// The ID of the boot to end.
    var reboot: String?

    /// Returns once it has been carried out.
    func send(on node: any NodeWriter) async throws {
        try await node.makeDirectory(Self.path.removingLastComponent(), attributes: FileAttributes(mode: 0o755))
        try await node.write(note: self, to: Self.path)
        try await node.changeUnit(NodeupService.repair, .start)
    }

    /// Reads and removes the request; `nil` if there is none.
    static func take(on node: any NodeWriter) async throws -> Self? {
        guard let text = try await node.text(at: path) else { return nil }
        try await node.remove(path)
        return try JSONDecoder().decode(Self.self, from: Data(text.utf8))
    }
}
