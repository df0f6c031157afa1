// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import StateStore

/// Turns a cluster into its objects on AWS, whichever target then creates them.
///
/// - Source: the names and tags of kops `pkg/model/awsmodel`.
struct AWSModel {
    let declaration: GroupLaunch
    let images: [String: AWSOffers.Image]
    let region: String
    let target: CloudTarget
    /// The URL of the state store.
    let store: String?
    let sharedResources: SharedResources
    /// As they were found; `nil` to go by the specs alone.
    var overrides: FirewallOverrides?
    var queueSurvey = QueueSurvey()
    var formerIssuers = FormerIssuers()
    var pinned = PinnedDefaults()
    /// The ID of the account, if service accounts have roles.
    var account = ""
    /// The roles that were found with kops' second inline policy.
    var rolesWithAdditionalPolicy: Set<String> = []

    var cluster: ResolvedCluster { declaration.cluster }
    var spec: ClusterSpec { cluster.cluster.spec }
    var names: AWSNames { AWSNames(cluster.name) }
    /// The tags of the resource that tells its ``Ownership``.
    var claim: [String: String] { Ownership.tags(target: target.name, store: store) }

    /// Everything but the ``untemplated`` objects.
    func resources() throws -> [any AWSResource] {
        let groups = try (cluster.groups + cluster.bastions).flatMap(machines)
        let keyPairs: [any AWSResource] = keyPair.map { [$0] } ?? []
        let providers: [any AWSResource] = oidcProviders
        let all: [[any AWSResource]] = try [
            network, firewall, balancing(), roles, providers, keyPairs, volumes, termination, groups,
        ]
        return all.flatMap(\.self)
    }

    /// What depends on keys, and must stay out of templates.
    var untemplated: [AWSSnapshot.Target.Object] {
        var objects: [AWSSnapshot.Target.Object] = [secret.erased]
        for var store in discoveryStores {
            store.awaitsKeys = declaration.unknown.contains(.tokenKeys)
            objects.append(store.erased)
        }
        return objects
    }

    private var secret: KeySecret {
        let summary = declaration.keys.map { "\($0.controlPlane), \($0.node)" } ?? "new keys"
        var secret = KeySecret(name: names.keys, summary: summary, tags: tags(names.keys), keys: declaration.keys)
        secret.awaitsKeys = declaration.unknown.contains(.keys)
        return secret
    }

    /// The tags of a resource that EC2 knows only by its ID.
    func identifyingTags(_ name: String) -> Tags { tags(name).adding([names.identityTag: name]) }

    func tags(_ name: String) -> Tags {
        Tags(spec.cloudLabels).adding([
            "Name": name, AWSNames.clusterTag: cluster.name, names.ownershipTag: "owned",
        ])
    }
}
