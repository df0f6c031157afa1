// SPDX-License-Identifier: Apache-2.0
public import FoundationEssentials
public import NodeAPI

/// The list of a generation's objects.
///
/// - Shape: JSON at `<cluster>/generations/<n>/manifest.json`.
public struct GenerationManifest: Codable, Sendable, Equatable {
    /// The cluster it belongs to.
    public let cluster: String
    /// The generation's number, starting at 1.
    public let generation: Int
    /// The SHA-256 of the previous generation's manifest; `nil` for the first.
    public let parent: String?
    /// The publication time, ISO 8601 in UTC.
    public let created: String
    /// The publisher, as `user@host`.
    public let author: String
    /// The reason, in one line.
    public let message: String
    /// The keys trusted to sign later heads, which allows keys to be rotated.
    public let trust: [TrustedKey]
    /// The SHA-256 of each object by name.
    public let objects: [String: String]
    /// When it expires, ISO 8601 in UTC, so that nobody can withhold its successors forever; `nil` for never.
    public var expires: String?
    /// Set in place of ``expires`` by the releases whose generations need not expire.
    package var isUnlimited: Bool?
    /// The revision of the keyring that published it; `nil` if that was never changed.
    public var keyringRevision: Int?
    /// `nil` unless the operator has published it as urgent.
    package var urgency: Urgency?
    /// Whether machines restart programs without asking them about their settings first; `nil` means no.
    package var skipsPreflight: Bool?
    /// The earliest generation that is known to have had agents of 0.5.0 or later; `nil` unless 0.6.0 or later has published it.
    package var supportedSince: Int?
    /// `nil` unless 0.6.0 or later has published it.
    package var sources: GenerationSources?

    /// How long a generation is valid, in seconds, unless its publisher chooses otherwise.
    public static let lifetime: TimeInterval = 180 * 86400

    /// Whether a release with a keyring has published it; those note when each object was written.
    package var isFromKeyring: Bool { expires != nil || isUnlimited == true }
}

/// The generation a machine followed last, so that it never goes back.
public struct FollowedGeneration: Codable, Sendable, Equatable {
    /// The generation's number; 0 for none.
    public var number: Int
    /// The SHA-256 of its manifest.
    public var manifest: String
    /// The keys trusted to sign later heads.
    public var trust: [TrustedKey]
    /// As in its manifest.
    public var expires: String?

    /// Why the generation is no longer valid at a time; `nil` if it is.
    public func expiry(of cluster: String, at now: Date) -> GenerationError? {
        guard let expires, now >= (try? Date(expires, strategy: .iso8601)) ?? .distantPast else { return nil }
        return .expired(cluster: cluster, generation: number, expires: expires)
    }

    /// Creates a value from its parts.
    public init(number: Int, manifest: String, trust: [TrustedKey], expires: String? = nil) {
        self.expires = expires
        self.number = number
        self.manifest = manifest
        self.trust = trust
    }
}

/// The versions of the specs and secrets that the publisher of a generation has read.
package struct GenerationSources: Codable, Sendable, Equatable {
    /// The generation that was current then; 0 for none.
    package let base: Int
    /// By the digest of each object's key, since workers read a manifest.
    package var stamps: [String: Int] = [:]
    /// Those among them that have passed its checks, and stay unpublished.
    package var drafts: [String] = []
    /// The publisher's ID as the holder of the lease; `nil` if it had none.
    package var lease: String?

    package init(base: Int) { self.base = base }
}
