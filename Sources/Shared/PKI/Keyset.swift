// SPDX-License-Identifier: Apache-2.0

/// A named set of key pairs, one of which signs; all are trusted unless they are revoked.
///
/// - Shape: JSON; at `pki/<name>.json` without private keys, and below `private/<role>/` with them.
public struct Keyset: Codable, Sendable, Equatable, CustomStringConvertible {
    /// A key pair.
    public struct Pair: Codable, Sendable, Equatable {
        /// A decimal number that is higher for newer pairs.
        public var id: String
        /// The certificate in PEM; empty for a bare key, such as the service account key.
        public var certificate: String
        /// The public key in PEM (SubjectPublicKeyInfo), for bare keys.
        public var publicKey: String?
        /// The private key in PEM (PKCS #8); `nil` in the public part.
        public var privateKey: String?
        /// Whether the pair is revoked; `nil` means it is trusted.
        public var isDistrusted: Bool?

        /// Creates a pair from its parts.
        public init(id: String, certificate: String, publicKey: String? = nil, privateKey: String? = nil) {
            self.id = id
            self.certificate = certificate
            self.publicKey = publicKey
            self.privateKey = privateKey
        }
    }

    /// The name, such as `kubernetes-ca`.
    public var name: String
    /// The identifier of the pair that signs.
    public var primary: String
    /// All pairs, including revoked ones.
    public var pairs: [Pair]
    /// How many times the keyset has been changed, which tells an older copy; `nil` for never.
    public var revision: Int?

    /// Creates a keyset from its parts.
    public init(name: String, primary: String, pairs: [Pair]) {
        self.name = name
        self.primary = primary
        self.pairs = pairs
    }

    /// The pair that signs.
    public var primaryPair: Pair? { pairs.first { $0.id == primary } }
    /// The concatenated PEM certificates of all trusted pairs.
    public var bundle: String { trustedPairs.map(\.certificate).joined() }
    /// The pairs that are not revoked.
    public var trustedPairs: [Pair] { pairs.filter { $0.isDistrusted != true } }
    /// The keyset without private keys.
    public var publicPart: Keyset {
        var copy = self
        for index in copy.pairs.indices { copy.pairs[index].privateKey = nil }
        return copy
    }
    /// Never contains a key.
    public var description: String { "keyset \(name) (\(pairs.count) pairs)" }
}

/// The contents of a leaf certificate to be issued.
public struct CertificateProfile: Codable, Sendable, Equatable {
    /// What the certificate may be used for.
    public enum Usage: String, Codable, Sendable {
        case server
        case client
    }

    /// The subject's common name (CN).
    public var commonName: String
    /// The subject's organizations (O).
    public var organizations: [String]
    /// DNS subject alternative names, in order.
    public var dnsNames: [String]
    /// IP subject alternative names, in order, as text.
    public var ipAddresses: [String]
    /// Extended key usages.
    public var usages: [Usage]
    /// The validity period.
    public var lifetime: Duration

    /// Creates a profile from its parts.
    public init(
        commonName: String,
        organizations: [String] = [],
        dnsNames: [String] = [],
        ipAddresses: [String] = [],
        usages: [Usage],
        lifetime: Duration = .seconds(365 * 86400)
    ) {
        self.commonName = commonName
        self.organizations = organizations
        self.dnsNames = dnsNames
        self.ipAddresses = ipAddresses
        self.usages = usages
        self.lifetime = lifetime
    }
}

/// A certificate and its private key.
public struct IssuedCertificate: Sendable, Equatable, CustomStringConvertible {
    /// The certificate in PEM.
    public var certificate: String
    /// The private key in PEM (PKCS #8).
    public var privateKey: String

    /// Never contains the key.
    public var description: String { "<certificate and key>" }
}
