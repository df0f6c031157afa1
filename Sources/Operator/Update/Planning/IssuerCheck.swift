// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState

/// Keeps the tokens of pods valid while a cluster's issuers change.
struct IssuerCheck {
    private let cluster: ResolvedCluster

    init(of cluster: ResolvedCluster) { self.cluster = cluster }

    /// Refuses issuers with which an API server would reject tokens that pods have, or are about to get.
    ///
    /// `old` has the issuers of the running API servers, the signing one first; empty for only the internal one.
    func refuseIssuerChange(from old: [String]) throws {
        let field = "spec.kubeAPIServer.additionalServiceAccountIssuers"
        if let former = old.first, !cluster.tokenIssuers.contains(former) {
            throw CommandFailure(
                "the API servers of \(cluster.name) would reject the tokens that pods have from the issuer \(former)",
                remedy: "add it to \(field), and remove it an hour after all control planes have applied that"
            )
        }
        // They restart one after the other.
        let hasSeveral = cluster.groups.count(where: { $0.spec.role.role == .controlPlane }) > 1
        guard hasSeveral, let new = cluster.tokenIssuers.first, new != cluster.internalIssuer, !old.contains(new) else {
            return
        }
        throw CommandFailure(
            "the API servers of \(cluster.name) that restart last would reject the tokens of the new issuer \(new)",
            remedy:
                "first only add it to \(field), and set \(cluster.publicIssuer == nil ? "serviceAccountIssuer" : "discoveryStore") once all control planes have applied that"
        )
    }
}

extension NodeConfig {
    /// The issuers of the machine's API server; empty if it has only the internal one.
    var tokenIssuers: [String] {
        let lines: String = flags[Component.apiServer.rawValue]?["service-account-issuer"] ?? ""
        return lines.split(separator: "\n").map { String($0) }
    }
}
