// SPDX-License-Identifier: Apache-2.0
package import NodeAPI

/// The defaults that a new cluster gets, and that a running one has only if they are published.
///
/// They are not written into the spec, so a file that does not mention them changes none.
package struct PublishedDefaults: Sendable, Equatable {
    package var encryptsSecrets: Bool?
    /// Whether machines that the cloud takes away are drained, where the cloud announces that.
    package var drainsOnNotice = false
    /// Whether the cloud is kept from moving machines with local claims between zones.
    package var pinsLocalClaims = false
    /// Whether the machines enforce NetworkPolicies, if the cluster has the default network.
    package var enforcesPolicies = false

    /// The port for the clients of the etcd for events.
    package var eventsPort: Int?

    /// None, as for a cluster that comes from kops.
    package init() {}

    /// Those of a running cluster.
    package init(in published: ControlPlaneConfig) {
        encryptsSecrets = published.encryptsSecrets
        drainsOnNotice = published.terminationQueue != nil
        pinsLocalClaims = published.pinsLocalClaims == true
        enforcesPolicies = published.publishesPolicies == true
        eventsPort = published.etcdClusters.first { $0.name == "events" }?.clientPort
    }

    package static func ofNewCluster(in cloud: CloudFacts) -> Self {
        var defaults = Self()
        defaults.encryptsSecrets = true
        defaults.drainsOnNotice = true
        defaults.pinsLocalClaims = cloud.launching.launchesSuccessors
        defaults.enforcesPolicies = true
        return defaults
    }
}

extension ResolvedCluster {
    /// The cluster with some defaults in the fields that its spec leaves open.
    package func keeping(_ defaults: PublishedDefaults) -> ResolvedCluster {
        var result = self
        result.defaults = defaults
        result.cluster.spec.encryptionConfig = cluster.spec.encryptionConfig ?? defaults.encryptsSecrets
        rules.complete(&result.cluster.spec, with: defaults)
        return result
    }
}
