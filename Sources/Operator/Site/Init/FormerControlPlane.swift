// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import HTTP
import StateStore

/// The only control plane of a cluster that is recovered onto this machine.
package struct FormerControlPlane {
    package let host: EnrolledHost
    private let cluster: ResolvedCluster

    /// - Throws: ``CommandFailure`` unless the cluster is one that `init` could have made.
    package init(of cluster: ResolvedCluster) throws {
        let hosts = cluster.hosts.filter { $0.role == .controlPlane }
        guard !cluster.launching.providesMachines, hosts.count == 1, cluster.etcd.etcdMembers.count == 1 else {
            throw CommandFailure(
                "\(cluster.name) is not a cluster on bare metal with one control plane",
                remedy: "use kopslite recover cluster \(cluster.name) --from SOURCE --state URL"
            )
        }
        host = hosts[0]
        self.cluster = cluster
    }

    /// Two machines with the cluster's keys would each take writes; another server at that address does not count.
    package func refuseWhileRunning(by repository: ClusterRepository, _ world: any World) async throws {
        let config = try await repository.generations(of: cluster.name).current().controlPlaneNode()
        var request = HTTPRequest(
            url: "https://\(cluster.network.apiHost):\(cluster.network.apiPort)/livez",
            identity: TLSIdentity(authorities: config?.certificateAuthorities[KeysetName.kubernetes] ?? "")
        )
        request.address = host.login.address
        do { _ = try await world.http.send(request) } catch is FetchError { return }
        throw CommandFailure(
            "the control plane \(host.name) of \(cluster.name) still answers at \(host.login.address)",
            remedy: "switch it off, or remove the cluster from it with kopslite reset, and then run this command again"
        )
    }

    /// Takes it off the list of machines, unless this machine takes its name and its address.
    package static func makeWay(
        for name: String,
        at address: String,
        of cluster: String,
        in repository: ClusterRepository
    ) async throws {
        func isFormer(_ host: EnrolledHost) -> Bool {
            host.role == .controlPlane && (host.name != name || host.login.address != address)
        }
        guard try await repository.hosts(of: cluster).contains(where: isFormer) else { return }
        try await MachineAddresses(store: repository.store, layout: ClusterLayout(clusterName: cluster))
            .changeHosts { $0.removeAll(where: isFormer) }
    }
}
