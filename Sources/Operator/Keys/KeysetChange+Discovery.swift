// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
package import ClusterState
import PKI

extension KeysetChange {
    /// Refuses to promote a service account keypair that the discovery store lacks, as after an update that has failed,
    /// or has only published a generation.
    package func checkDiscoveryStore(_ id: String?, _ world: any World) async throws {
        guard name == KeysetName.serviceAccount, !isForced, cluster.publicIssuer != nil else {
            return
        }
        let keyset = try await repository.secrets(of: cluster.name).keyset(name).keyset
        guard let pair = try KeysetStep.promote(id).applied(to: keyset, of: cluster.name).primaryPair else { return }
        let cloud = try world.cloud(named: cluster.rules.name, for: repository) as? any TokenKeyPublishing
        guard let published = try await cloud?.publishedKeys(of: cluster.cluster),
            !published.ids.contains(pair.tokenKeyID ?? "")
        else { return }
        throw CommandFailure(
            "keypair \(pair.id) is not in \(published.place), so \(cluster.rules.title) would reject the tokens that it signs",
            remedy: "publish it with kopslite update cluster \(cluster.name) --yes, or pass --force"
        )
    }
}
