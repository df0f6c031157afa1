// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
public import NodeOS
import PKI
import SystemPackage

extension CertificateTask {
    /// Applies one step.
    public func apply(_ step: Step, on node: any NodeWriter) async throws {
        switch step {
        case .issue: try await issue(on: node)
        case .setCertificateAttributes(let step):
            try await step.apply(to: node.destination(of: certificate), on: node)
        case .setKeyAttributes(let step): try await step.apply(to: node.destination(of: key), on: node)
        case .remove:
            try await node.remove(certificate)
            try await node.remove(key)
        }
    }

    /// Writes the key first: until the certificate follows, `find` sees that they do not match.
    private func issue(on node: any NodeWriter) async throws {
        guard let keyset = try await keyset(on: node) else {
            throw Failure(
                .permanent,
                code: "signer-missing",
                "cannot issue \(certificate): \(signer) contains no readable keyset",
                hint: "put the authority's keyset there, or correct the signer"
            )
        }
        let issued: IssuedCertificate
        do {
            issued = try CertificateIssuer(keyset: keyset).issue(profile, now: now())
        } catch {
            throw Failure(
                .permanent,
                code: "certificate-not-issued",
                "cannot issue \(certificate)",
                hint: "correct the names and addresses of the profile, or the keyset",
                cause: error
            )
        }
        // Links stay: somebody else may read the files they lead to.
        let (certificate, key) = (try await node.destination(of: certificate), try await node.destination(of: key))
        var keyAttributes = try await attributes.resolved(for: key, on: node)
        let isNew = try await node.status(of: key)?.kind != .regular
        if isNew, keyAttributes.mode == nil { keyAttributes.mode = 0o600 }
        let certificateAttributes = try await certificateAttributes.resolved(for: certificate, on: node)
        try await node.makeParent(of: key)
        try await node.write([UInt8](issued.privateKey.utf8), to: key, attributes: keyAttributes)
        try await node.makeParent(of: certificate)
        try await node.write([UInt8](issued.certificate.utf8), to: certificate, attributes: certificateAttributes)
    }
}
