// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
public import FoundationEssentials
public import NodeAPI

/// What lets one machine join its cluster, once and for a short time; see <doc:0007-join-documents>.
///
/// - Shape: JSON, `{"join": {…}, "signatures": […]}`.
public struct JoinDocument: Codable, Sendable, Equatable, CustomStringConvertible, CustomReflectable {
    private struct Signed: Codable {
        var join: JoinDocument
        var signatures: [GenerationHead.Signature]
    }

    /// Who the machine is, and whom it trusts.
    public let boot: BootConfig
    /// The role of its group.
    public let role: InstanceRole
    /// Where a control plane keeps etcd's data.
    public let volumes: [AnnouncedVolume]
    /// The machine's credentials for the store.
    public let credentials: Data?
    /// ISO 8601 in UTC.
    public let expires: String
    /// The network in which a machine that a cloud has launched finds its own address; `nil` on bare metal.
    package var network: String?
    /// Whether it is for a machine that an update has launched, at which no operator sits.
    package var isForLaunchedMachine: Bool { network != nil }
    /// Opens the machine's ``JoinTicket``; 32 bytes, in Base64.
    let ticketKey: Data

    /// What the machine replaces with cloud-init's ID of its instance, in its provider ID.
    package static let instanceID = "{instance-id}"

    /// Creates a document with a new key.
    public init(boot: BootConfig, role: InstanceRole, volumes: [AnnouncedVolume], credentials: Data?, expires: Date) {
        self.boot = boot
        self.role = role
        self.volumes = volumes
        self.credentials = credentials
        self.expires = expires.formatted(.iso8601)
        ticketKey = SymmetricKey(size: .bits256).withUnsafeBytes { Data($0) }
    }

    /// Reads a document that is intact and has not expired.
    ///
    /// - Throws: `Failure` `join-document-damaged`, `join-document-altered` or `join-document-expired`.
    public init(verifying bytes: [UInt8], now: Date) throws {
        guard let signed = try? JSONDecoder().decodeBounded(Signed.self, from: bytes) else {
            // The decoder's message could quote a secret.
            throw Self.refusal("damaged", "cannot be parsed")
        }
        self = signed.join
        let (content, trust) = (try signedBytes(), boot.trust)
        let isIntact = signed.signatures.allSatisfy { made in
            trust.contains { $0.id == made.key && HeadTrust.fits(made.signature, $0, content) }
        }
        guard isIntact, !signed.signatures.isEmpty else {
            throw Self.refusal("altered", "does not match its signature")
        }
        guard let end = try? Date(expires, strategy: .iso8601), now < end else {
            throw Self.refusal("expired", "expired at \(expires), and it is \(now.formatted(.iso8601)) on this machine")
        }
    }

    /// The document's JSON with a signature by each key.
    public func signed(by keys: [SigningKey]) throws -> [UInt8] {
        let signatures = try keys.map { GenerationHead.Signature(key: $0.id, signature: try $0.sign(signedBytes())) }
        return try encodeForStore(Signed(join: self, signatures: signatures))
    }

    /// Never contains a secret.
    public var description: String { "join document of \(boot.instance)" }
    /// Empty, since `dump` ignores `description`.
    public var customMirror: Mirror { Mirror(self, children: [:]) }

    /// The first line is unique to this use of the keys.
    func signedBytes() throws -> [UInt8] { try Array("kopslite join document\n".utf8) + encodeForStore(self) }

    static func refusal(_ code: String, _ reason: String) -> Failure {
        Failure(
            .permanent,
            code: "join-document-\(code)",
            "the join document \(reason)",
            hint: "get a new one with `kopslite export join NAME --instance-group GROUP --host ADDRESS`"
                + " on bare metal; on a cloud, delete the instance and then update the cluster"
        )
    }
}
