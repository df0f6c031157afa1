// SPDX-License-Identifier: Apache-2.0
import Core

/// Why there is no generation to follow, or why publishing one failed.
public enum GenerationError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The cluster has no head.
    case notPublished(cluster: String)
    /// The head cannot be decoded.
    case headUnreadable(cluster: String, reason: String)
    /// A newer release wrote the head or the manifest.
    case newer(cluster: String, format: Int)
    /// The head belongs to another cluster.
    case foreign(cluster: String, found: String)
    /// The head has no signature.
    case unsigned(cluster: String, generation: Int)
    /// The head is signed, but not by a trusted key.
    case untrusted(cluster: String, signers: [String], trusted: [String])
    /// A trusted key's signature does not match the head.
    case forged(cluster: String, generation: Int, key: String)
    /// All trusted keys that signed the head have expired.
    case keyExpired(cluster: String, key: String, notAfter: String)
    /// The generation was not renewed in time.
    case expired(cluster: String, generation: Int, expires: String)
    /// The manifest that the head refers to is missing.
    case manifestMissing(cluster: String, generation: Int)
    /// The manifest does not match the head's digest, or belongs to another generation.
    case manifestMismatch(cluster: String, generation: Int, expected: String, found: String)
    /// The manifest does not list the object.
    case objectUnlisted(cluster: String, name: String, generation: Int)
    /// An object that the manifest lists is missing.
    case objectMissing(cluster: String, name: String, generation: Int)
    /// An object does not match its digest in the manifest.
    case objectAltered(cluster: String, name: String, generation: Int, expected: String, found: String)
    /// The store's generation is older than the one already followed.
    case older(cluster: String, found: Int, required: Int)
    /// The store's generation has the same number as the one already followed, but a different manifest.
    case forked(cluster: String, generation: Int)
    /// Someone else published in the meantime.
    case raced(cluster: String, expected: String, found: String)

    /// A stable identifier in kebab case.
    public var code: String {
        switch self {
        case .notPublished: "generation-not-published"
        case .headUnreadable: "generation-head-unreadable"
        case .newer: "generation-newer"
        case .foreign: "generation-foreign"
        case .unsigned: "generation-unsigned"
        case .untrusted: "generation-untrusted"
        case .forged: "generation-forged"
        case .keyExpired: "generation-key-expired"
        case .expired: "generation-expired"
        case .manifestMissing: "generation-manifest-missing"
        case .manifestMismatch: "generation-manifest-mismatch"
        case .objectUnlisted: "generation-object-unlisted"
        case .objectMissing: "generation-object-missing"
        case .objectAltered: "generation-object-altered"
        case .older: "generation-older"
        case .forked: "generation-forked"
        case .raced: "generation-raced"
        }
    }

    /// The remedy, where it is known.
    public var hint: String? {
        switch self {
        case .notPublished(let cluster), .headUnreadable(let cluster, _), .manifestMissing(let cluster, _),
            .manifestMismatch(let cluster, _, _, _):
            "run \(Self.publishing(cluster))"
        case .objectUnlisted(let cluster, let name, _) where name.hasPrefix("nodes/"):
            "if this instance group was deleted, its machines are no longer needed; otherwise publish again with this"
                + " release: \(Self.publishing(cluster))"
        case .objectUnlisted(let cluster, _, _): "publish again with this release: \(Self.publishing(cluster))"
        case .objectMissing(let cluster, _, _), .objectAltered(let cluster, _, _, _, _):
            "someone changed it without kopslite; publish again with \(Self.publishing(cluster))"
        case .expired(let cluster, _, _):
            "renew it with \(Self.publishing(cluster)); if that was done, check who can write to the store"
        case .newer: "use the kopslite and nodeup release that wrote it, or a newer one"
        case .foreign(let cluster, _), .unsigned(let cluster, _), .forged(let cluster, _, _), .forked(let cluster, _):
            "someone changed the head without kopslite: check who can write to the store, then publish again with"
                + " \(Self.publishing(cluster))"
        case .untrusted(let cluster, _, _):
            "if the signing key was replaced while this machine was off, replace the machine; otherwise check who can"
                + " write to the store, then publish again with \(Self.publishing(cluster))"
        case .keyExpired(let cluster, _, _):
            "create a new key with kopslite create keypair signing --name \(cluster), then run"
                + " \(Self.publishing(cluster)); machines that trust only the old key must be replaced"
        case .older(let cluster, _, _):
            "an old copy of the store was restored; publish a newer generation with \(Self.publishing(cluster))"
        case .raced: "check what was published, then run the command again"
        }
    }

    /// The command that publishes a new generation, whatever state the current one is in.
    private static func publishing(_ cluster: String) -> String { "kopslite update cluster \(cluster) --yes" }

    /// One line for a person, without the remedy.
    public var description: String {
        switch self {
        case .notPublished(let cluster): "cluster \(cluster) has no published generation"
        case .headUnreadable(let cluster, let reason): "the head of cluster \(cluster) cannot be read: \(reason)"
        case .newer(let cluster, let format):
            "cluster \(cluster) was written by a newer kopslite: it has format \(format), but this release reads format"
                + " \(GenerationHead.currentFormat)"
        case .foreign(let cluster, let found): "the head of cluster \(cluster) belongs to cluster \(found)"
        case .unsigned(let cluster, let generation):
            "the head of cluster \(cluster), generation \(generation), is not signed"
        case .untrusted(let cluster, let signers, let trusted):
            "the head of cluster \(cluster) is signed by \(signers.joined(separator: ", ")), but the trusted keys are"
                + " \(trusted.isEmpty ? "none" : trusted.joined(separator: ", "))"
        case .forged(let cluster, let generation, let key):
            "the head of cluster \(cluster), generation \(generation), has an invalid signature by key \(key)"
        case .keyExpired(let cluster, let key, let notAfter):
            "the head of cluster \(cluster) is signed by key \(key), which expired at \(notAfter)"
        case .expired(let cluster, let generation, let expires):
            "generation \(generation) of cluster \(cluster) expired at \(expires)"
        case .manifestMissing(let cluster, let generation):
            "the manifest of generation \(generation) of cluster \(cluster) is missing"
        case .manifestMismatch(let cluster, let generation, let expected, let found):
            "the manifest of generation \(generation) of cluster \(cluster) does not match the head: expected"
                + " \(expected), found \(found)"
        case .objectUnlisted(_, let name, let generation): "generation \(generation) has no object \(name)"
        case .objectMissing(_, let name, let generation):
            "object \(name) of generation \(generation) is missing"
        case .objectAltered(_, let name, let generation, let expected, let found):
            "object \(name) of generation \(generation) was altered: expected SHA-256 \(expected), found \(found)"
        case .older(let cluster, let found, let required):
            "the store has generation \(found) of cluster \(cluster), older than generation \(required), which is"
                + " already followed"
        case .forked(let cluster, let generation):
            "the store's generation \(generation) of cluster \(cluster) is not the one already followed"
        case .raced(let cluster, let expected, let found):
            "someone else published a generation of cluster \(cluster): expected \(expected), found \(found)"
        }
    }
}

extension GenerationError: PossibleDamage {
    package var isDamage: Bool { true }
}
