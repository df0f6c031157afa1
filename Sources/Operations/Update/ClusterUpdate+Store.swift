// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
import Core
import Foundation
import StateStore

/// What an update makes of the store itself.
extension ClusterUpdate {
    /// The fields of the cluster's spec that are accepted without an effect, such as a `configBase` in another store.
    package var specWarnings: [SpecProblem] {
        ClusterCheck(cluster: cluster.cluster, groups: [], store: store.url).warnings()
    }

    /// Probes the store if it has no marker, and accepts it as it is if the request says so; part of ``apply(_:progress:)``.
    package func confirmStore() async throws {
        let marker = try await StoreMarker.ensure(in: store, now: now)
        try await repository.changeSightings(of: cluster.name) {
            if request.acceptsRollback { $0 = Sightings(accepted: Int(now.timeIntervalSince1970 * 1000)) }
            $0.markers[store.url] = marker.sha256
        }
    }
}
