// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
import StateStore

extension ClusterUpdate {
    /// The fields of the cluster's spec that are accepted without an effect.
    package var specWarnings: [SpecProblem] {
        ClusterCheck(cluster: cluster.cluster, groups: [], store: store.url).warnings()
    }
}
