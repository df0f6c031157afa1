// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import Foundation
package import HTTP
package import StateStore

/// A world in which API servers are reached by the operator's own way, such as a tunnel.
package struct RedirectedWorld: World {
    private let base: any World
    /// The API server's address instead of the one that the cluster has published.
    package var server: (host: String, port: Int)?
    /// Finds the kubeconfig that has a context with a cluster's name, which is then used instead of the keyring.
    package var kubeconfig: (@Sendable (String) throws -> String)?

    package init(_ base: any World) { self.base = base }

    package func kubeAPI(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository
    ) async throws -> any KubernetesAPI {
        if let server {
            var access = ControlPlaneAccess(repository: repository, cluster: cluster, now: now, author: author)
            access.chosen = EndpointRecord(address: server.host, port: server.port, updated: now)
            return try await access.client(http)
        }
        guard let kubeconfig else { return try await base.kubeAPI(of: cluster, in: repository) }
        return try await kubeAPI(kubeconfig: kubeconfig(cluster.name), context: cluster.name)
    }

    package func adminCredentials(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        lifetime: Duration
    ) async throws -> AdminCredentials {
        guard let server else {
            return try await base.adminCredentials(of: cluster, in: repository, lifetime: lifetime)
        }
        var access = ControlPlaneAccess(repository: repository, cluster: cluster, now: now, author: author)
        access.chosen = EndpointRecord(address: server.host, port: server.port, updated: now)
        return try await access.credentials(lifetime: lifetime)
    }

    package var clock: any Clock<Duration> { base.clock }
    package var now: Date { base.now }
    package var environment: [String: String] { base.environment }
    package var author: String { base.author }
    package var keyringDirectory: String? { base.keyringDirectory }
    package var http: any HTTPClient { base.http }
    package var shell: any RemoteShell { base.shell }

    package func store(at url: String, credentialsFile: String?) throws -> any StateStore {
        try base.store(at: url, credentialsFile: credentialsFile)
    }
    package func agent(named name: String) throws -> [UInt8]? { try base.agent(named: name) }
    package func cloud(named name: String) throws -> any Cloud { try base.cloud(named: name) }
    package func isUnknownToResolver(_ name: String) async -> Bool { await base.isUnknownToResolver(name) }
}
