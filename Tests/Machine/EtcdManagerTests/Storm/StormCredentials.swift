// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import FoundationEssentials
import HTTP
import NodeOS
import PKI
import Synchronization
import SystemPackage

/// The keyset of a test cluster, and what each machine and the client have of it.
///
/// As in a real cluster, an operator changes the keyset, and its users follow one by one.
final class StormCredentials: Sendable {
    private let directory: FilePath
    private let addresses: [String]
    private let state: Mutex<State>

    private struct State {
        var keyset: Keyset
        var identity: TLSIdentity
        var agentsTrustTheirOwnFiles = true
    }

    init(of cluster: RealEtcdCluster) {
        directory = cluster.directory
        addresses = cluster.addresses
        state = Mutex(State(keyset: cluster.authority, identity: cluster.identity))
    }

    /// The client's certificate and trusted CAs.
    var identity: TLSIdentity { state.withLock { $0.identity } }
    /// Whether a machine's agent trusts the same CAs as its etcd, rather than the client's.
    var agentsTrustTheirOwnFiles: Bool {
        get { state.withLock { $0.agentsTrustTheirOwnFiles } }
        set { state.withLock { $0.agentsTrustTheirOwnFiles = newValue } }
    }
    private var keyset: Keyset { state.withLock { $0.keyset } }

    /// The certificate files of a machine.
    func certificates(of member: String) -> EtcdCertificates {
        EtcdCertificates(in: directory.appending("pki-\(member)"))
    }

    // MARK: The operator

    /// Adds a key pair that is trusted, but does not sign yet.
    func create() throws {
        let pairs = try KeysetGenerator.certificateAuthority(name: "etcd-ca", commonName: "etcd-ca-2", now: Date())
            .pairs
        state.withLock { $0.keyset.pairs += pairs }
    }

    /// Makes the newest key pair sign.
    func promote() { state.withLock { $0.keyset.primary = $0.keyset.pairs.last?.id ?? "" } }

    /// Revokes the key pairs that do not sign.
    func distrust() {
        state.withLock { state in
            for index in state.keyset.pairs.indices where state.keyset.pairs[index].id != state.keyset.primary {
                state.keyset.pairs[index].isDistrusted = true
            }
        }
    }

    // MARK: The users

    /// Updates a machine's trusted CAs and certificates from the keyset.
    func follow(_ member: String) async throws {
        try await trust(keyset.bundle, on: member)
        let path = certificates(of: member).serverCertificate
        if try await LiveNode().status(of: path) != nil {
            let pem = String(decoding: try await LiveNode().read(path), as: UTF8.self)
            if try CertificateInspector.inspect(pem: pem).isIssued(by: keyset) { return }
        }
        try await renew(member)
    }

    /// Makes a machine trust only these CAs.
    func trust(_ authorities: String, on member: String) async throws {
        try await LiveNode().makeDirectory(directory.appending("pki-\(member)"), attributes: FileAttributes())
        let files = certificates(of: member)
        for path in [files.authority, files.peerAuthority] { try await write(authorities, to: path) }
    }

    /// Renews a machine's certificates, writing each key before its certificate like `CertificateTask`.
    func renew(_ member: String) async throws {
        let files = certificates(of: member)
        for (key, certificate) in [
            (files.serverKey, files.serverCertificate), (files.peerKey, files.peerCertificate),
        ] {
            let issued = try CertificateIssuer(keyset: keyset).issue(EtcdTestPKI.member(addresses), now: Date())
            try await write(issued.privateKey, to: key)
            try await write(issued.certificate, to: certificate)
        }
    }

    /// Updates the client's trusted CAs and certificate.
    func followAsClient() throws {
        let issued = try CertificateIssuer(keyset: keyset).issue(EtcdTestPKI.client, now: Date())
        let identity = TLSIdentity(
            authorities: keyset.bundle,
            certificate: issued.certificate,
            privateKey: issued.privateKey
        )
        state.withLock { $0.identity = identity }
    }

    private func write(_ text: String, to path: FilePath) async throws {
        try await LiveNode().write(Array(text.utf8), to: path, attributes: FileAttributes(mode: 0o600))
    }
}
