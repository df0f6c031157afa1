// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
package import Foundation
import PKI
import StateStore

/// Warns of what is about to expire, at the same time as the alerts do.
package struct ExpiryWarning {
    /// How long before the end of a key, in seconds.
    package static let notice: TimeInterval = 90 * 86400
    /// The same for a generation, which one command renews.
    package static let generationNotice: TimeInterval = 30 * 86400

    let cluster: String
    let now: Date

    func all(of generation: Generation) -> [String] {
        ofGeneration(expiring: generation.manifest.expires)
            + ofSigningKey(expiring: generation.manifest.trust.signingEnd)
    }

    func ofAuthority(_ name: String, in store: any StateStore) async throws -> [String] {
        let usage = KeysetUsage(store: store, layout: ClusterLayout(clusterName: cluster))
        do {
            return try await usage.publicPart(of: name).map { ofAuthority(name, expiring: $0.end) } ?? []
        } catch let error where !error.isOutage {
            return ["the expiry of \(name) was not checked: \(CommandFailure.reason(of: error))"]
        }
    }

    func ofSigningKey(expiring end: Date?) -> [String] {
        guard let end, isNear(end) else { return [] }
        return [
            "the signing key is valid only until \(end.formatted(.iso8601)), and machines follow no generation after that;"
                + " begin its rotation with kopslite create keypair signing --name \(cluster)"
        ]
    }

    /// One that has expired is a failure, which ``StoreFaults`` finds.
    func ofGeneration(expiring text: String?) -> [String] {
        guard let text, let end = try? Date(text, strategy: .iso8601), now < end,
            end.timeIntervalSince(now) < Self.generationNotice
        else { return [] }
        return [
            "the generation expires at \(text), and no machine can join after that; renew it with kopslite update"
                + " cluster \(cluster) --yes"
        ]
    }

    func ofAuthority(_ name: String, expiring end: Date) -> [String] {
        guard end != .distantPast, isNear(end) else { return [] }
        return [
            "the authority \(name) is valid only until \(end.formatted(.iso8601)); begin its rotation with kopslite"
                + " create keypair \(name) --name \(cluster)"
        ]
    }

    private func isNear(_ end: Date) -> Bool { end.timeIntervalSince(now) < Self.notice }
}
