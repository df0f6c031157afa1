// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import StateStore

extension ClusterRepository {
    /// The machines of a bare-metal cluster; none for any other.
    package func hosts(of name: String) async throws -> [EnrolledHost] {
        try await MachineAddresses(store: store, layout: ClusterLayout(clusterName: name)).hosts()
    }

    /// Adds to a cluster the machines that its specs do not name.
    func withHosts(_ cluster: ResolvedCluster) async throws -> ResolvedCluster {
        var cluster = cluster
        if cluster.isMetal { cluster.hosts = try await hosts(of: cluster.name) }
        if !cluster.isMetal { cluster.surge = try await rollout(of: cluster.name)?.record.surge ?? [:] }
        if cluster.cluster.isAWS {
            let layout = ClusterLayout(clusterName: cluster.name)
            cluster.instances = try await MachineAddresses(store: store, layout: layout).groups()
        }
        return cluster
    }
}

extension EnrolledHost {
    /// What remains to do once the machine has been deleted from its cluster.
    package var resetAdvice: String {
        "\(name) keeps running, with valid keys, until you run nodeup reset on \(login.address)"
    }
}
