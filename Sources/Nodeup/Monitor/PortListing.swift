// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI
import NodeOS
import SystemPackage

/// Keeps the ports of this machine's own programs on its Node, so that no LoadBalancer takes them.
struct PortListing {
    /// A restore or a new registration may have lost the list.
    private static let renewal = Duration.seconds(60)

    private var lastReading: Set<String>?
    private var listed: String?
    private var due = Duration.zero

    mutating func keep(
        of machine: String,
        on node: any NodeReader,
        elapsed: Duration,
        with client: () async throws -> KubeClient
    ) async throws {
        var ports: Set<String> = []
        for table in ListeningPorts.tables {
            let path = FilePath("/proc/self/net/\(table)")
            // A kernel without IPv6 lacks two of them.
            if table.hasSuffix("6"), try await node.status(of: path) == nil { continue }
            ports.formUnion(ListeningPorts.parse(String(decoding: try await node.read(path), as: UTF8.self), of: table))
        }
        let lasting = ports.filter { !ListeningPorts.mayBeEphemeral($0) || lastReading?.contains($0) != false }
        lastReading = ports
        let text = lasting.sorted().joined(separator: ",")
        guard text != listed || elapsed >= due else { return }
        let patch: JSONValue = ["metadata": ["annotations": .object([ListeningPorts.annotation: .string(text)])]]
        try await client().merge(patch, into: "/api/v1/nodes/\(machine)")
        listed = text
        due = elapsed + Self.renewal
    }
}
