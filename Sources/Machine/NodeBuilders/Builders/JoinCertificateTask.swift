// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
package import NodeProtocols
import NodeTasks
import PKI
package import SystemPackage

/// Gives kubelet the certificate that the machine was launched with, unless it has a newer one to join with.
///
/// It is not a plain file, because ``KubeletCertificateTask`` replaces it when the authority changes.
package struct JoinCertificateTask: NodeTask {
    struct Step: PlannedStep {
        var change: Change { Change("join certificate", from: .text("none or older"), to: .text("this machine's")) }
    }

    /// The certificate and its key; `nil` on a machine that an older release has launched.
    let pem: String?

    var id: TaskID { Self.id }
    /// That task creates the directory.
    let after = [TaskID.file(NodePaths.kubeletConfiguration)]

    static let id = TaskID("joinCertificate:\(path)")
    package static let path: FilePath = "/var/lib/kubelet/join.pem"

    /// When the certificate on the machine was issued.
    func find(on node: any NodeReader) async throws -> Date? { try await node.text(at: Self.path).map(Self.start) }

    func plan(from found: Date?) -> [Step] {
        guard let pem, found.map({ $0 < Self.start(of: pem) }) ?? true else { return [] }
        return [Step()]
    }

    func apply(_ step: Step, on node: any NodeWriter) async throws {
        if let pem { try await Self.install(pem, on: node) }
    }

    package static func install(_ pem: String, on node: any NodeWriter) async throws {
        try await node.write(Array(pem.utf8), to: path, attributes: FileAttributes(mode: 0o600, uid: 0, gid: 0))
    }

    private static func start(of pem: String) -> Date {
        (try? CertificateInspector.inspect(pem: pem))?.notBefore ?? .distantPast
    }
}
