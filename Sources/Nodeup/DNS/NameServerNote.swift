// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import SystemPackage

/// Tells every check of the machine's health which pods of DNS have to keep their former name servers.
struct NameServerNote: Codable, Equatable {
    /// nodeup-monitor.service makes the directory.
    private static let path: FilePath = "/run/kopslite/monitor/name-servers.json"

    /// The file from which a new pod gets its servers, and those servers.
    var file: String
    var servers: [String]
    /// The pods that stay because those servers are of no use.
    var unserved: [String] = []
    /// The pods that stay because their successors would not get those servers either.
    var unmended: [String] = []

    /// Writes nothing while it stays the same.
    static func keep(_ note: Self?, on node: any NodeWriter) async throws {
        let note = note.flatMap { $0.unserved.isEmpty && $0.unmended.isEmpty ? nil : $0 }
        guard try await node.note(at: path) != note else { return }
        if let note { try await node.write(note: note, to: path) } else { try await node.remove(path) }
    }

    /// Only warnings, since a cluster works without any outside name server.
    static func symptoms(on node: any NodeReader) async throws -> [Symptom] {
        guard let note: Self = try await node.note(at: path) else { return [] }
        let (file, servers) = (note.file, note.servers.joined(separator: ", "))
        var failures: [Failure] = []
        if let pod = note.unserved.first {
            failures.append(
                Failure(
                    .transient,
                    code: "nameserver-unusable",
                    "the name servers in \(file) (\(servers)) cannot serve the cluster's DNS, so \(pod) keeps its former ones",
                    hint:
                        "list a server there that answers on UDP port 53 of an IPv4 address outside loopback and the cluster"
                )
            )
        }
        if let pod = note.unmended.first {
            failures.append(
                Failure(
                    .permanent,
                    code: "nameserver-not-taken",
                    "new pods such as \(pod) do not get the name servers in \(file) (\(servers))",
                    hint: "see which resolvConf kubelet runs with, correct that, and delete the pod"
                )
            )
        }
        return failures.map { Symptom(.warning, of: $0.code, $0) }
    }
}
