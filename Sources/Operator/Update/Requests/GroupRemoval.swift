// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState

/// Removes instance groups from a cluster's specs, with the etcd members on their machines.
struct GroupRemoval {
    let cluster: Cluster
    let groups: [InstanceGroup]
    /// The names of the groups to remove.
    let names: [String]
    /// The groups in the current generation; after an interrupted removal, some may have no spec any more.
    let followed: [String]
    let providers: ProviderList

    /// The remaining specs.
    ///
    /// - Throws: ``CommandFailure`` if a group does not exist, or if the cluster cannot do without it.
    func rest() throws -> (cluster: Cluster, groups: [InstanceGroup]) {
        try refuseStrangers()
        if providers.rules.isPlanned(cluster.spec.cloudProvider) {
            let refusal = providers.rules.refusal(of: cluster.spec.cloudProvider)
            throw CommandFailure("cannot change \(clusterName): \(refusal.message)", remedy: refusal.remedy)
        }
        let rest = groups.filter { !names.contains($0.metadata.name) }
        try refuseLast(of: rest)
        var cluster = cluster
        // Default member names depend on all groups, so fix them before any group is removed.
        if cluster.spec.etcdClusters.isEmpty {
            cluster.spec.etcdClusters = cluster.completed(with: groups, by: providers.of(cluster)).spec.etcdClusters
        }
        for index in cluster.spec.etcdClusters.indices {
            cluster.spec.etcdClusters[index].etcdMembers.removeAll { names.contains($0.instanceGroup) }
        }
        if let etcd = cluster.spec.etcdClusters.first(where: \.etcdMembers.isEmpty) {
            throw CommandFailure(
                "without \(names.joined(separator: ", ")), etcd \(etcd.name) of \(clusterName) would have no member",
                remedy: "first add members for other control-plane groups, and update the cluster"
            )
        }
        return (cluster, rest)
    }

    private var clusterName: String { cluster.metadata.name }

    private func refuseStrangers() throws {
        let known = groups.map(\.metadata.name)
        guard let stranger = names.first(where: { !known.contains($0) && !followed.contains($0) }) else { return }
        throw CommandFailure(
            "there is no instance group \(stranger) in \(clusterName)",
            remedy: known.isEmpty ? nil : "existing instance groups: \(known.joined(separator: ", "))"
        )
    }

    /// Every cluster needs a control plane, and a group that can take pods.
    private func refuseLast(of rest: [InstanceGroup]) throws {
        func isGone(_ role: InstanceRole) -> Bool { !rest.contains { $0.spec.role == SpecRole(role) } }
        let gone = names.joined(separator: ", ")
        if isGone(.controlPlane) {
            throw CommandFailure(
                "without \(gone), \(clusterName) would have no control plane",
                remedy: "to delete the whole cluster: kopslite delete cluster \(clusterName)"
            )
        }
        if isGone(.node), !cluster.spec.schedulesOnControlPlanes {
            throw CommandFailure(
                "without \(gone), \(clusterName) would have no instance group for nodes",
                remedy: "to run no nodes, set the group's minSize and maxSize to 0"
            )
        }
    }
}
