// SPDX-License-Identifier: Apache-2.0
public import FoundationEssentials

/// A key that is trusted to sign generation heads.
///
/// - Shape: JSON, in user-data, in every generation's manifest and in `pki/signing.json`.
public struct TrustedKey: Codable, Sendable, Equatable {
    /// The first 16 hex digits of the SHA-256 of the public key.
    public var id: String
    /// Ed25519 (RFC 8032), 32 bytes, in Base64.
    public var publicKey: Data
    /// When it expires, ISO 8601 in UTC.
    public var notAfter: String
    /// Whether it is the offline key that a machine trusts for life if its boot configuration names it.
    public var isRecovery: Bool?

    /// Creates a key from its parts.
    public init(id: String, publicKey: Data, notAfter: String) {
        self.id = id
        self.publicKey = publicKey
        self.notAfter = notAfter
    }

    /// Whether the key has expired; an unreadable time counts as expired.
    public func isExpired(at now: Date) -> Bool {
        guard let end = try? Date(notAfter, strategy: .iso8601) else { return true }
        return now >= end
    }
}

extension [TrustedKey] {
    /// When the last key expires with which operators sign; `nil` if there is none.
    package var signingEnd: Date? {
        filter { $0.isRecovery != true }.compactMap { try? Date($0.notAfter, strategy: .iso8601) }.max()
    }
}
