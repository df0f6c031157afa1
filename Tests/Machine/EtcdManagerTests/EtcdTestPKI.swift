// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import FoundationEssentials
import HTTP
import NodeOS
import PKI
import SystemPackage

/// The certificates of an etcd cluster: one for all members, one for peers, and one for clients.
struct EtcdTestPKI {
    /// The CA.
    let authority: Keyset
    let certificates: EtcdCertificates
    let identity: TLSIdentity

    static func member(_ addresses: [String]) -> CertificateProfile {
        CertificateProfile(commonName: "member", ipAddresses: addresses, usages: [.server, .client])
    }
    static let client = CertificateProfile(commonName: "client", usages: [.client])

    /// Issues the certificates, and writes the members' files to `directory`.
    static func make(in directory: FilePath, addresses: [String]) async throws -> EtcdTestPKI {
        let authority = try KeysetGenerator.certificateAuthority(name: "etcd-ca", commonName: "etcd-ca", now: Date())
        let issuer = CertificateIssuer(keyset: authority)
        let member = try issuer.issue(Self.member(addresses), now: Date())
        let client = try issuer.issue(Self.client, now: Date())
        let peers = try KeysetGenerator.certificateAuthority(name: "peers", commonName: "peers", now: Date())
        let peer = try CertificateIssuer(keyset: peers).issue(Self.member(addresses), now: Date())
        let certificates = EtcdCertificates(in: directory)
        let node = LiveNode()
        try await node.makeDirectory(directory, attributes: FileAttributes())
        for (path, text) in [
            (certificates.authority, authority.bundle), (certificates.peerAuthority, peers.bundle),
            (certificates.serverCertificate, member.certificate), (certificates.serverKey, member.privateKey),
            (certificates.peerCertificate, peer.certificate), (certificates.peerKey, peer.privateKey),
        ] {
            try await node.write(Array(text.utf8), to: path, attributes: FileAttributes(mode: 0o600))
        }
        return EtcdTestPKI(
            authority: authority,
            certificates: certificates,
            identity: TLSIdentity(
                authorities: authority.bundle,
                certificate: client.certificate,
                privateKey: client.privateKey
            )
        )
    }
}
