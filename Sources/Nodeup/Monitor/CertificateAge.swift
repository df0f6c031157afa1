// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeBuilders
import NodeOS
import NodeTasks
import PKI
import SystemPackage

/// The lifetime of a certificate on this machine.
struct CertificateAge: Sendable {
    let path: String
    let start, end: Date

    /// nodeup renews after two thirds of the lifetime, and kubelet after 70 to 90 percent.
    func isOverdue(at now: Date) -> Bool { now.timeIntervalSince(start) > end.timeIntervalSince(start) * 0.92 }

    /// The certificates that nodeup issues, and kubelet's own.
    static func paths(for inputs: NodeInputs) -> [FilePath] {
        let tasks = (try? NodeGraph.certificates(for: inputs)) ?? []
        return tasks.compactMap { ($0 as? CertificateTask)?.certificate } + NodePaths.requestedCertificates
    }

    /// Leaves out what is missing or damaged, which the check for drift reports.
    static func read(_ paths: [FilePath], on node: any NodeReader) async throws -> [Self] {
        var found: [Self] = []
        for path in paths {
            guard let pem = try await node.text(behind: path),
                let facts = try? CertificateInspector.inspect(pem: pem)
            else { continue }
            found.append(Self(path: path.string, start: facts.notBefore, end: facts.notAfter))
        }
        return found
    }
}
