// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
import Core
import Foundation
import HTTP
import KubeAPI
import PKI

/// Access to a cluster's API server with a new certificate from its CA, at its published address.
package struct ControlPlaneAccess {
    let repository: ClusterRepository
    let cluster: ResolvedCluster
    let now: Date
    /// The operator, as in ``World/author``.
    let author: String
    /// The addresses at which operators reach machines, by those that the machines know.
    package var publicAddresses: [String: String] = [:]
    /// The DNS name of the load balancer through which operators reach them instead.
    var balancer: String?
    /// The endpoint that the operator has named.
    var chosen: EndpointRecord?

    /// A client whose certificate is valid for an hour.
    func client(_ http: any HTTPClient) async throws -> any KubernetesAPI {
        let credentials = try await credentials(lifetime: .seconds(3600))
        let identity = TLSIdentity(
            authorities: credentials.authorities,
            certificate: credentials.certificate,
            privateKey: credentials.privateKey
        )
        func client(at place: EndpointRecord) -> KubeClient {
            KubeClient(
                endpoint: "https://\(cluster.network.apiHost):\(place.port)",
                address: place.address,
                identity: identity,
                http: http
            )
        }
        let own = try await ownEndpoints()
        var api = LiveKubeAPI(clients: try await endpoints(among: own).map(client))
        api.servers = own.mapValues { LiveKubeAPI(clients: [client(at: $0)]) }
        return api
    }

    /// Credentials for a kubeconfig; the certificate expires after the given time, or with the CA if that is earlier.
    ///
    /// - Throws: ``Failure`` `keyset-missing` before the first update, `no-api-endpoint` before a control-plane machine
    ///   has published its address.
    func credentials(lifetime: Duration) async throws -> AdminCredentials {
        let keyset = try await repository.secrets(of: cluster.name).keyset(KeysetName.kubernetes).keyset
        var address = try await endpoints(among: ownEndpoints())[0]
        // That name stays when the load balancer is replaced.
        if cluster.cluster.spec.dnsZone != nil, chosen == nil {
            address.address = cluster.cluster.spec.masterPublicName ?? address.address
        }
        let profile = UserIdentity(administrator: author).profile(lifetime: lifetime)
        let issued = try CertificateIssuer(keyset: keyset).issue(profile, now: now)
        return AdminCredentials(
            server: "https://\(address.address):\(address.port)",
            serverName: cluster.network.apiHost,
            authorities: keyset.bundle,
            certificate: issued.certificate,
            privateKey: issued.privateKey
        )
    }

    /// The API servers' own addresses by machine; empty if the operator goes through one address.
    private func ownEndpoints() async throws -> [String: EndpointRecord] {
        guard chosen == nil, balancer == nil else { return [:] }
        let records = try await PublishedEndpoints(of: cluster.name, in: repository).signed
        guard cluster.facts.apiAddress == .perMachine else { return records }
        return records.compactMapValues { record in
            publicAddresses[record.address].map {
                EndpointRecord(address: $0, port: record.port, updated: record.updated)
            }
        }
    }

    /// The addresses of API servers, at least one; the shared address comes first if there are several servers.
    ///
    /// Only an address in the current generation counts, since machines do not know of unpublished ones.
    private func endpoints(among own: [String: EndpointRecord]) async throws -> [EndpointRecord] {
        if let chosen { return [chosen] }
        if let balancer {
            let port = cluster.cluster.spec.api?.loadBalancer?.passthroughPort ?? cluster.network.apiPort
            return [EndpointRecord(address: balancer, port: port, updated: now)]
        }
        let records = own.sorted { $0.key < $1.key }.map(\.value)
        guard var shared = records.first else {
            throw Failure(
                .waiting,
                code: "no-api-endpoint",
                "no control-plane machine of \(cluster.name) has published its address yet",
                hint: "watch the machines with kopslite watch cluster \(cluster.name)"
            )
        }
        // Anybody may have written the remains of a generation that cannot be verified.
        let current = try await CurrentConfiguration(of: cluster.name, in: repository)
        guard let current, current.number != nil, let address = current.apiAddress else { return records }
        shared.address = address
        return [shared] + records
    }
}

extension World {
    /// Issues a certificate with the cluster's CA, for the address that the control plane has published.
    package func adminCredentials(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        lifetime: Duration
    ) async throws -> AdminCredentials {
        try await controlPlaneAccess(to: cluster, in: repository).credentials(lifetime: lifetime)
    }

    package func controlPlaneAccess(
        to cluster: ResolvedCluster,
        in repository: ClusterRepository
    ) async throws -> ControlPlaneAccess {
        var access = ControlPlaneAccess(repository: repository, cluster: cluster, now: now, author: author)
        guard cluster.facts.apiAddress == .perMachine,
            let cloud = try cloud(named: cluster.rules.name, for: repository) as? any APIAddressing
        else { return access }
        if cluster.cluster.spec.api?.loadBalancer != nil {
            access.balancer = try await cloud.apiBalancer(of: cluster.name)
        }
        guard access.balancer == nil else { return access }
        for machine in try await cloud.machines(of: cluster.name) where machine.role == .controlPlane {
            // Without a public address, the operator has to be in the machines' network.
            access.publicAddresses[machine.address] = machine.publicAddress ?? machine.address
        }
        return access
    }
}
