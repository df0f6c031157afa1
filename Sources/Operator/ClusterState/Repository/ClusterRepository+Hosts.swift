// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
import StateStore

extension ClusterRepository {
    /// The machines of a bare-metal cluster; none for any other.
    package func hosts(of name: String) async throws -> [EnrolledHost] {
        try await MachineAddresses(store: store, layout: ClusterLayout(clusterName: name)).hosts()
    }

    /// Adds to a cluster the machines that its specs do not name.
    package func withHosts(_ cluster: ResolvedCluster) async throws -> ResolvedCluster {
        var cluster = cluster
        let addresses = MachineAddresses(store: store, layout: ClusterLayout(clusterName: cluster.name))
        switch cluster.launching.roster {
        case .enrollment: cluster.hosts = try await addresses.hosts()
        case .cloud:
            cluster.instances = try await addresses.groups()
            let record = try await takeover(of: cluster.name)?.record
            cluster.takeover = record?.takeover
            cluster.heritage = record.map { KopsHeritage(additions: $0.additions) }
        case .spec:
            let recorded = try await addresses.all()
            (cluster.addressed, cluster.recordedAddresses) = (Set(recorded.keys), recorded)
        }
        return cluster
    }
}

extension ResolvedCluster {
    /// The cluster with the machines that its groups have launched; no different where the spec names the machines.
    package func naming(_ launched: [CloudInventory.Machine]) -> ResolvedCluster {
        var cluster = self
        cluster.instances = launched.reduce(into: [:]) { $0[$1.name] = $1.instanceGroup }
        return cluster
    }
}

extension EnrolledHost {
    /// What remains to do once the machine has been deleted from its cluster.
    package var resetAdvice: String {
        "\(name) keeps running, with valid keys, until you run nodeup reset on \(login.address)"
    }

    /// What to know before it is removed if it serves the store at a URL; `nil` if it does not.
    package func storeAdvice(servedAt url: String) -> String? {
        guard url.trimmingPrefix("https://").prefix(while: { !":/".contains($0) }) == login.address else { return nil }
        return "\(name) also serves the state store \(url), which goes on; move the store before you switch it off"
    }
}
