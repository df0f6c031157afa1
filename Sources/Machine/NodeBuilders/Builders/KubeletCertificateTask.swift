// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeProtocols
import NodeTasks
import PKI

/// Replaces kubelet's certificates if a former authority signed them.
///
/// kubelet renews its certificate only by age, and would be locked out as soon as the former authority is distrusted.
///
/// - Source: Kubernetes `pkg/kubelet/certificate/bootstrap`, `client-go/util/certificate/certificate_store.go`.
struct KubeletCertificateTask: NodeTask {
    /// The state of kubelet's certificate.
    enum Found: Sendable, Equatable {
        /// The current authority signed it.
        case current
        /// A former authority signed it.
        case former
        /// The former one was removed, and kubelet is waiting for a new one.
        case awaited
    }

    enum Step: PlannedStep {
        case renew
        case wait

        var change: Change {
            Change(
                "issued by",
                from: .text(self == .renew ? "a former authority" : "none yet"),
                to: .text("the current authority")
            )
        }
    }

    /// The current authority's certificate, as PEM.
    let authority: String
    /// The certificates of all trusted authorities, as PEM.
    let trusted: String
    /// Whether kubelet requests its certificates from the API server; on a control-plane machine nodeup issues the
    /// first one.
    let isRequested: Bool
    let clusterName: String

    let id = TaskID("kubeletCertificate:\(KubeletCertificateTask.path)")
    let after = [TaskID.service(KubeletBuilder.service)]

    static let path = NodePaths.kubeletCertificates.appending("kubelet-client-current.pem")
    static let servingPath = NodePaths.kubeletCertificates.appending("kubelet-server-current.pem")

    /// There is nothing to do before kubelet has its first certificate, which the current authority will sign.
    func find(on node: any NodeReader) async throws -> Found? {
        // Such a worker cannot ask for another, and the check of health gets it one only between runs.
        if isRequested, try await isLockedOut(on: node) { return nil }
        if try await DamagedCertificateTask().find(on: node) != nil { return isRequested ? .awaited : nil }
        // Another machine may have signed the serving certificate, so any trusted authority will do for that one.
        let isDistrusted = Self.isForeign(try await node.text(at: Self.servingPath) ?? "", to: trusted)
        guard let pem = try await node.text(at: Self.path) else {
            // A control plane's kubelet uses the certificate from nodeup until it first renews that.
            guard isRequested else { return isDistrusted ? .former : nil }
            return try await node.hasKubeletCertificate() ? .awaited : nil
        }
        return isDistrusted || Self.isForeign(pem, to: authority) ? .former : .current
    }

    private func isLockedOut(on node: any NodeReader) async throws -> Bool {
        var pem = try await node.text(at: Self.path)
        if pem == nil { pem = try await node.text(at: JoinCertificateTask.path) }
        return (try? CertificateInspector.inspect(pem: pem ?? ""))?.isValid(at: Date()) == false
    }

    private static func isForeign(_ pem: String, to authorities: String) -> Bool {
        (try? CertificateInspector.inspect(pem: pem))?.isIssued(byAnyOf: authorities) == false
    }

    func plan(from found: Found?) -> [Step] {
        switch found {
        case nil, .current: []
        case .former: [.renew]
        case .awaited: [.wait]
        }
    }

    /// If it is interrupted while kubelet is stopped, the next run starts kubelet again at the latest.
    func apply(_ step: Step, on node: any NodeWriter) async throws {
        if step == .renew {
            try await node.changeUnit(KubeletBuilder.service, .stop)
            // The former certificate proves the node's name when it requests the next.
            if isRequested, let former = try await node.text(at: Self.path), !Self.isForeign(former, to: trusted) {
                try await JoinCertificateTask.install(former, on: node)
            }
            if try await node.status(of: Self.servingPath) != nil { try await node.remove(Self.servingPath) }
            try await node.remove(NodePaths.spareCertificate)
            try await node.remove(Self.path)
            try await node.changeUnit(KubeletBuilder.service, .start)
        }
        guard isRequested else { return }
        throw Failure(
            .waiting,
            code: "kubelet-certificate-awaited",
            "kubelet is waiting for a certificate from the current authority",
            hint:
                "control-plane machines have to follow first; see their progress: kopslite get keypairs \(clusterName)"
                + "; a machine that has missed a whole rotation has to be replaced"
        )
    }
}

extension NodeReader {
    /// Whether kubelet has ever had a client certificate: it keeps all of them, and the current one is a link.
    func hasKubeletCertificate() async throws -> Bool {
        try await list(NodePaths.kubeletCertificates).contains {
            $0.hasPrefix("kubelet-client-") && $0.hasSuffix(".pem")
        }
    }
}
