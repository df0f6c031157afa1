// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Foundation
import PKI
import StateStore

extension KeysetChange {
    /// Refuses to promote a keypair of the Kubernetes CA while pods do not trust it: they could no longer reach the API
    /// server.
    package func checkPodsTrust(_ id: String?, _ world: any World) async throws {
        guard name == KeysetName.kubernetes, !isForced else { return }
        let keyset = try await repository.secrets(of: cluster.name).keyset(name).keyset
        let promoted = try KeysetStep.promote(id).applied(to: keyset, of: cluster.name)
        guard let pair = promoted.primaryPair, pair.id != keyset.primary else { return }
        let trust = try await PodTrust(in: pair.certificate, by: world.kubeAPI(of: cluster, in: repository))
        guard trust.behind.isEmpty else {
            throw CommandFailure(
                "pods in \(trust.behind.joined(separator: ", ")) do not have the certificate of keypair \(pair.id) yet",
                remedy:
                    "try again in a minute: the controller manager distributes it once control-plane machines have"
                    + " applied the last change"
            )
        }
        guard trust.stale.isEmpty else {
            throw CommandFailure(
                reasons: [
                    "these pods started before they had the certificate of keypair \(pair.id), and trust only the old"
                        + " one; restart them:"
                ],
                details: PodOwner.restarts(of: trust.stale).map { "    \($0)" } + [
                    "then promote the keypair again, or pass --force to cut these pods off from the API server"
                ]
            )
        }
    }

    /// Refuses to distrust a service account keypair while pods may use tokens that it has signed.
    package func checkTokens(of id: String, _ world: any World) async throws {
        guard name == KeysetName.serviceAccount, !isForced else { return }
        let keyset = try await repository.secrets(of: cluster.name).keyset(name).keyset
        guard let pair = keyset.pairs.first(where: { $0.id == id }), id != keyset.primary else { return }
        let successor = try await signing(since: keyset.primary)
        let use = try await TokenUse(
            of: pair,
            signingNoMoreSince: successor,
            by: world.kubeAPI(of: cluster, in: repository),
            now: now
        )
        guard use.renewals.isEmpty else {
            throw CommandFailure(
                reasons: ["tokens in Secrets are signed by keypair \(id); have them signed again:"],
                details: use.renewals.map { "    \($0)" }
                    + [
                        "then wait a minute for the pods that use them and try again, or pass --force to invalidate the"
                            + " tokens"
                    ]
            )
        }
        guard use.stale.isEmpty else {
            let end = ((successor ?? now) + TokenUse.lifetime).formatted(.iso8601)
            throw CommandFailure(
                reasons: ["these pods may use tokens signed by keypair \(id); restart them:"],
                details: PodOwner.restarts(of: use.stale).map { "    \($0)" }
                    + [
                        "or wait until \(end), when kubelet has renewed all of them, or pass --force to invalidate the"
                            + " tokens"
                    ]
            )
        }
    }

    /// Since when a keypair has signed without interruption, by the time of the first such generation; `nil` if it does
    /// not sign.
    func signing(since id: String) async throws -> Date? {
        var since: String?
        for generation in try await repository.generations(of: cluster.name).history() {
            guard let config = try await generation.controlPlaneNode(), config.signingPairs[name] == id else { break }
            since = generation.manifest.created
        }
        return since.flatMap { try? Date($0, strategy: .iso8601) }
    }
}
