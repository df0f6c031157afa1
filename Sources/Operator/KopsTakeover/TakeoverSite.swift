// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import HTTP
import KubeAPI
import PKI

/// The cloud and the API of a cluster that is being taken over, whichever tool runs its control plane.
struct TakeoverSite: Sendable {
    let cluster: Cluster
    let cloud: any KopsAdopting
    let world: any World

    var name: String { cluster.metadata.name }

    init(of cluster: Cluster, in repository: ClusterRepository, _ world: any World) throws {
        var context = world.context(for: repository)
        context.takeover = CloudTakeover(of: cluster)
        context.checksAccount = true
        context.place = repository.providers.of(cluster).flatMap { CloudPlace(of: cluster.spec, by: $0) }
        guard repository.providers.of(cluster) != nil,
            let cloud = try world.cloud(named: cluster.spec.cloudProvider, among: repository.providers, in: context)
                as? any KopsAdopting
        else {
            throw CommandFailure(
                "a cluster in the cloud \(cluster.spec.cloudProvider) cannot be taken over",
                remedy: "create a new one from its files with kopslite create -f FILE"
            )
        }
        (self.cluster, self.cloud, self.world) = (cluster, cloud, world)
    }

    /// A client with an administrator's certificate from the cluster's CA, for the addresses that the cloud has now.
    func api(with authority: Keyset) async throws -> any KubernetesAPI {
        var addresses =
            try await cluster.spec.api?.loadBalancer == nil ? [] : [cloud.apiBalancer(of: name)].compactMap(\.self)
        let port = addresses.isEmpty ? 443 : cluster.spec.api?.loadBalancer?.passthroughPort ?? 443
        if addresses.isEmpty {
            addresses = try await cloud.machines(of: name).filter { $0.role == .controlPlane }.map {
                $0.publicAddress ?? $0.address
            }
        }
        guard !addresses.isEmpty else {
            throw Failure(.waiting, code: "no-api-endpoint", "\(name) has no control-plane machine")
        }
        let profile = UserIdentity(administrator: world.author).profile(lifetime: .seconds(3600))
        let issued = try CertificateIssuer(keyset: authority).issue(profile, now: world.now)
        let identity = TLSIdentity(
            authorities: authority.bundle,
            certificate: issued.certificate,
            privateKey: issued.privateKey
        )
        return LiveKubeAPI(
            clients: addresses.map {
                KubeClient(
                    endpoint: "https://api.internal.\(name):\(port)",
                    address: $0,
                    identity: identity,
                    http: world.http
                )
            }
        )
    }

    /// The control planes of both tools that nobody has told to end; others may still run while a hook holds them.
    func controlPlanes() async throws -> [CloudInventory.Machine] {
        try await cloud.groups(of: name).machines.filter { $0.role == .controlPlane }
    }

    /// The names of the members of the main etcd cluster.
    var members: [String] { cluster.spec.etcdClusters.filter { $0.name == "main" }.flatMap(\.etcdMembers).map(\.name) }

    /// Throws if the cloud would refuse one of the writes that are still to come.
    func requireLaterWrites() async throws {
        let refusals = try await cloud.refusedWrites(of: name)
        guard refusals.isEmpty else { throw CommandFailure(reasons: refusals) }
    }

    static func deployment(_ name: String) -> String { "/apis/apps/v1/namespaces/kube-system/deployments/\(name)" }
}

extension KubernetesAPI {
    /// The UID of `kube-system`, which no two clusters share.
    func clusterIdentity() async throws -> String? {
        try await get("/api/v1/namespaces/kube-system")["metadata"]?["uid"]?.string
    }

    func nodesByName() async throws -> [String: JSONValue] {
        Dictionary(try await items(at: "/api/v1/nodes").map { ($0.objectName, $0) }) { first, _ in
            first
        }
    }
}

extension CloudInventory.Machine {
    var isLaunchedByKops: Bool { launchDigest == LaunchDigest() }
}
