// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import ClusterState
package import Core
import Foundation
import PKI
package import StateStore

extension Keyset.Pair {
    /// The public key as a JSON Web Key (RFC 7518, sections 6.2 and 6.3).
    func webKey() throws -> JSONValue {
        func coordinate(_ bytes: Data) -> JSONValue { .string(bytes.base64URL) }
        if let (modulus, exponent) = rsaNumbers, let keyID = tokenKeyID {
            return [
                "kty": "RSA", "alg": "RS256", "use": "sig", "kid": .string(keyID), "n": coordinate(Data(modulus)),
                "e": coordinate(Data(exponent)),
            ]
        }
        let lines = (publicKey ?? "").split(separator: "\n").filter { !$0.hasPrefix("-") }
        // On P-256, a SubjectPublicKeyInfo has this length, and ends with the two coordinates.
        guard let keyID = tokenKeyID, let info = Data(base64Encoded: lines.joined()), info.count == 91 else {
            throw CommandFailure(
                "keypair \(id) of keyset \(KeysetName.serviceAccount) cannot be published, since it is neither RSA nor on P-256",
                remedy: "rotate the keyset, and distrust that keypair"
            )
        }
        return [
            "kty": "EC", "crv": "P-256", "alg": "ES256", "use": "sig", "kid": .string(keyID),
            "x": coordinate(info.suffix(64).prefix(32)), "y": coordinate(info.suffix(32)),
        ]
    }
}

/// The keys that sign the tokens of a cluster's service accounts.
package struct TokenKeys {
    private let cluster: ResolvedCluster

    package init(of cluster: ResolvedCluster) { self.cluster = cluster }

    /// The keys for discovery stores: all that API servers accept, so that each is known there before it signs.
    package func publishedTokenKeys(in store: any StateStore, _ keyring: Keyring?) async throws -> [JSONValue] {
        guard let keyring, cluster.tokenIssuers.count > 1 else { return [] }
        do {
            let layout = ClusterLayout(clusterName: cluster.name)
            let secrets = try await ClusterSecrets(store: store, layout: layout, keyring: keyring)
            let keyset = try await secrets.keyset(KeysetName.serviceAccount).keyset.publicPart
            return try keyset.trustedPairs.map { try $0.webKey() }
        } catch let failure as Failure where failure.code == "keyset-missing" {
            return []
        }
    }
}
