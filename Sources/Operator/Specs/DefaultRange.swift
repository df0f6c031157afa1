// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
package import ClusterState
package import Core
import StateStore

/// Chooses `nonMasqueradeCIDR` for a cluster of enrolled machines whose spec is silent about its ranges.
///
/// Such machines often run Tailscale, which drops what comes from kops' range by any other link. The choice is written
/// into the spec, as `create cluster` does in every cloud, so that a stored spec without one still means kops' range.
package enum DefaultRange {
    /// Each has room for 1,024 machines.
    ///
    /// The first ones are away from the defaults of routers, VPNs and container tools.
    private static let candidates: [IPv4CIDR] =
        [176, 184, 216, 224, 160, 152].compactMap { IPv4CIDR("10.\($0).0.0/13") }
        + [IPv4CIDR("172.24.0.0/13")].compactMap(\.self)

    /// The fields by which a spec can rely on kops' range without naming it.
    private static let dependents = [
        "podCIDR", "serviceClusterIPRange", "kubeDNS.serverIP", "kubeAPIServer.serviceClusterIPRange",
        "kubeControllerManager.clusterCIDR", "kubeProxy.clusterCIDR", "kubelet.clusterDNS", "kubelet.nonMasqueradeCIDR",
        "masterKubelet.clusterDNS", "masterKubelet.nonMasqueradeCIDR",
    ]

    /// The first default that fits; `nil` if none does.
    package static func first(where fits: (IPv4CIDR) -> Bool) -> IPv4CIDR? { candidates.first(where: fits) }

    /// A new cluster with a range beside its machines' networks.
    package static func adding(to cluster: Cluster, in cloud: any CloudRules) -> Cluster {
        guard isOpen(in: cluster, cloud) else { return cluster }
        let taken = [cluster.spec.networkCIDR].compactMap(\.self) + cluster.spec.additionalNetworks
        var cluster = cluster
        cluster.spec.nonMasqueradeCIDR = first { range in !taken.contains { $0.overlaps(range) } }
        return cluster
    }

    /// A declaration that is to be created, with the range of its cluster.
    package static func adding(
        to declaration: Declaration,
        in repository: ClusterRepository
    ) async throws -> Declaration {
        guard let stated = declaration.cluster,
            case .cluster(let cluster) = try await completing(.cluster(stated), over: nil, in: repository)
        else { return declaration }
        return declaration.replacing(cluster)
    }

    /// An object with the range of its stored version; if that is missing or damaged, with the published or a new one.
    static func completing(
        _ object: APIObject,
        over stored: JSONValue?,
        in repository: ClusterRepository
    ) async throws -> APIObject {
        guard case .cluster(let cluster) = object, let cloud = repository.providers.of(cluster),
            isOpen(in: cluster, cloud)
        else { return object }
        if let stored {
            let range = stored.member(at: "spec.nonMasqueradeCIDR")?.string.flatMap { IPv4CIDR($0) }
            guard range != ClusterSpec.standardNonMasqueradeCIDR else { return object }
            return .cluster(try cluster.editing { $0.spec.nonMasqueradeCIDR = range })
        }
        let name = cluster.metadata.name
        let layout = ClusterLayout(clusterName: name)
        var range: IPv4CIDR?
        if try await repository.store.hasGenerations(of: layout) {
            let pods = try await CurrentConfiguration(of: name, in: repository)?.nodes.values.first?.network.podCIDR
            range = first { $0.subnet(addingBits: 1, number: 1)?.description == pods }
        } else if try await repository.store.list(layout.etcd()).isEmpty {
            // Otherwise etcd has Nodes and Services, whose addresses a new range would contradict.
            range = adding(to: cluster, in: cloud).spec.nonMasqueradeCIDR
        }
        return .cluster(try cluster.editing { $0.spec.nonMasqueradeCIDR = range })
    }

    private static func isOpen(in cluster: Cluster, _ cloud: any CloudRules) -> Bool {
        guard !cloud.facts.launching.providesMachines, cluster.spec.nonMasqueradeCIDR == nil else { return false }
        let document = cluster.document
        let texts = dependents.compactMap { document.member(at: "spec.\($0)")?.string }
        let addresses = texts.flatMap { $0.split { "/, ".contains($0) } }.compactMap { IPv4Address(String($0)) }
        return !addresses.contains { ClusterSpec.standardNonMasqueradeCIDR.contains($0) }
    }
}
