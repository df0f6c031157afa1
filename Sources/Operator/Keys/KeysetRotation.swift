// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Foundation
package import PKI

/// One step in rotating a keyset: create, promote, distrust; every machine applies it before the next.
///
/// - Source: kops' `create keypair`, `promote keypair`, `trust keypair`, `distrust keypair`.
/// - Differs: a step is refused until every machine has applied the previous one.
package enum KeysetStep {
    /// Adds a keypair that is trusted but does not sign yet.
    case create(Keyset.Pair)
    /// Makes a trusted keypair sign; `nil` means the newest.
    case promote(String?)
    /// Trusts a distrusted keypair again.
    case trust(String)
    case distrust(String)

    /// The keyset after the step.
    ///
    /// - Throws: ``CommandFailure`` if the step is not possible.
    func applied(to keyset: Keyset, of cluster: String) throws -> Keyset {
        var keyset = keyset
        let place = "\(keyset.name) --name \(cluster)"
        switch self {
        case .create(let pair):
            guard !keyset.pairs.contains(where: { $0.id == pair.id }) else {
                throw CommandFailure("keyset \(keyset.name) already has a keypair \(pair.id)", remedy: "try again")
            }
            keyset.pairs.append(pair)
            // If the signing key is lost, the new keypair takes over at once, because a keyset needs one that signs.
            if keyset.primaryPair?.privateKey == nil { keyset.primary = pair.id }
        case .promote(let id):
            let pair = try Self.pair(id ?? Self.youngest(of: keyset, cluster), in: keyset)
            guard pair.isDistrusted != true else {
                throw CommandFailure(
                    "keypair \(pair.id) of keyset \(keyset.name) is not trusted",
                    remedy: "trust it first with kopslite trust keypair \(keyset.name) \(pair.id) --name \(cluster)"
                )
            }
            guard pair.privateKey != nil else {
                throw CommandFailure(
                    "the private key of keypair \(pair.id) of keyset \(keyset.name) is lost",
                    remedy: "create another keypair with kopslite create keypair \(place)"
                )
            }
            keyset.primary = pair.id
        case .trust(let id): try Self.mark(id, isDistrusted: nil, in: &keyset)
        case .distrust(let id):
            guard id != keyset.primary else {
                throw CommandFailure(
                    "cannot distrust keypair \(id), which signs for keyset \(keyset.name)",
                    remedy: "promote another first with kopslite promote keypair \(place)"
                )
            }
            try Self.mark(id, isDistrusted: true, in: &keyset)
        }
        keyset.revision = (keyset.revision ?? 0) + 1
        return keyset
    }

    private static func mark(_ id: String, isDistrusted: Bool?, in keyset: inout Keyset) throws {
        let pair = try pair(id, in: keyset)
        for index in keyset.pairs.indices where keyset.pairs[index].id == pair.id {
            keyset.pairs[index].isDistrusted = isDistrusted
        }
    }

    private static func youngest(of keyset: Keyset, _ cluster: String) throws -> String {
        guard let last = keyset.trustedPairs.last, last.id != keyset.primary else {
            throw CommandFailure(
                "keyset \(keyset.name) has no keypair newer than the one that signs",
                remedy: "create one with kopslite create keypair \(keyset.name) --name \(cluster)"
            )
        }
        return last.id
    }

    private static func pair(_ id: String, in keyset: Keyset) throws -> Keyset.Pair {
        if let pair = keyset.pairs.first(where: { $0.id == id }) { return pair }
        throw CommandFailure(
            "keyset \(keyset.name) has no keypair \(id)",
            remedy: "existing keypairs: \(keyset.pairs.map(\.id).joined(separator: ", "))"
        )
    }
}
