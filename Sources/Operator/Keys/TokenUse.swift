// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Foundation
import PKI

/// Who still uses tokens signed by a keypair of the keyset `service-account`.
///
/// - Source: `pkg/serviceaccount/jwt.go` puts the key's ID into each token; `tokens_controller.go` signs a new token
///   for a Secret from which it was removed; kubelet renews tokens in pods after four fifths of their hour
///   (`pkg/kubelet/token`).
struct TokenUse {
    /// The `kubectl` commands that have the tokens in Secrets signed again.
    let renewals: [String]
    /// The pods whose tokens the keypair may have signed.
    let stale: [JSONValue]

    /// How long kubelet takes to renew every pod's token once another keypair signs, in seconds.
    static let lifetime: TimeInterval = 3600

    /// Asks the API server.
    ///
    /// - Parameters:
    ///   - pair: The keypair.
    ///   - successor: When another keypair started to sign; `nil` if unknown.
    ///   - api: The API server.
    ///   - now: The current time, for the age of tokens.
    /// - Throws: Errors of the API server's client.
    init(of pair: Keyset.Pair, signingNoMoreSince successor: Date?, by api: any KubernetesAPI, now: Date) async throws {
        let selector = "fieldSelector=type=kubernetes.io/service-account-token"
        let secrets = try await api.items(at: "/api/v1/secrets?\(selector)")
        let key = pair.tokenKeyID
        renewals = secrets.filter { secret in
            guard let token = secret["data"]?["token"]?.string else { return false }
            // A token without a key ID may have been signed by any keypair.
            return Self.keyID(ofEncoded: token).map { $0 == key } ?? true
        }.map { secret in
            let (namespace, name) = (secret["metadata"]?["namespace"]?.string, secret["metadata"]?["name"]?.string)
            return "kubectl -n \(namespace ?? "") patch secret \(name ?? "") --type=json"
                + #" -p='[{"op":"remove","path":"/data/token"}]'"#
        }.sorted()
        let end = (successor ?? now) + Self.lifetime
        guard now < end else {
            stale = []
            return
        }
        let pods = try await api.items(at: "/api/v1/pods")
        // Each API server signs with the new keypair only after its restart, and they restart one after the other.
        let servers = pods.filter { $0["metadata"]?["labels"]?["component"]?.string == "kube-apiserver" }
        let change = ([successor ?? .distantFuture] + servers.compactMap(KubeTime.start(of:))).max() ?? .distantFuture
        stale = pods.filter { pod in
            let (phase, start) = (pod["status"]?["phase"]?.string, KubeTime.start(of: pod))
            // A pod that has ended, or that no kubelet has taken yet, uses no token.
            let isIdle = phase == "Succeeded" || phase == "Failed" || phase == "Pending" && start == nil
            return !isIdle && start ?? .distantPast < change && Self.hasToken(pod)
        }
    }

    /// Whether kubelet requests a token for the pod.
    private static func hasToken(_ pod: JSONValue) -> Bool {
        (pod["spec"]?["volumes"]?.array ?? []).contains { volume in
            (volume["projected"]?["sources"]?.array ?? []).contains { $0["serviceAccountToken"] != nil }
        }
    }

    /// The key ID in the header of a JSON Web Token (RFC 7519), Base64-encoded as in Secrets.
    private static func keyID(ofEncoded token: String) -> String? {
        guard let bytes = Data(base64Encoded: token),
            let head = String(decoding: bytes, as: UTF8.self).split(separator: ".").first
        else { return nil }
        return Data(base64URL: head).flatMap { try? JSONValue(parsing: [UInt8]($0)) }?["kid"]?.string
    }
}
