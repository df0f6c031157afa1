// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import ClusterAPI

/// What is kept of discovery stores that have left the spec, for as long as API servers accept their tokens.
struct FormerIssuers {
    var locations: [DiscoveryLocation] = []
    var providers: [OIDCProvider] = []
}

extension FormerIssuers {
    init(of cluster: ResolvedCluster, in snapshot: AWSSnapshot) {
        let region = snapshot.account.client.region
        let found: [DiscoveryLocation] = snapshot.objects.compactMap { ($0 as? DiscoveryStore)?.location }
        let kept = found.filter { location in
            location != cluster.cluster.discoveryLocation && cluster.tokenIssuers.contains(location.issuer(in: region))
        }
        let providers: [OIDCProvider] = snapshot.objects.compactMap { $0 as? OIDCProvider }
        self.init(locations: kept, providers: providers.filter { kept.contains($0.location) })
    }
}
