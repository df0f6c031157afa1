// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import FoundationEssentials
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage
import Turns

/// The API server on this machine's loopback address, accessed with the administrator's certificate.
///
/// nodeup renews the certificate, so the files are read at each use. The client is kept while they stay the same, along
/// with its connections and the API resources it has discovered.
actor LocalAPIServer: ControlPlaneAPI {
    private let nodeState: NodeState
    private let http: any HTTPClient
    private let timeouts: Timeouts
    /// `nil` where the Nodes are hardly ever needed.
    private let watchedNodes: WatchedObjects?
    private var kept: (key: [String], client: KubeClient)?

    init(
        nodeState: NodeState,
        http: any HTTPClient,
        nodes: WatchedObjects? = nil,
        timeouts: Timeouts = Timeouts(connect: .seconds(2), total: .seconds(20), stall: .seconds(10))
    ) {
        self.nodeState = nodeState
        self.http = http
        watchedNodes = nodes
        self.timeouts = timeouts
    }

    func ready() async throws {
        let client = try await client()
        do {
            try await client.healthz()
        } catch {
            try Task.checkCancellation()
            throw Failure(
                .waiting,
                code: "api-server-not-ready",
                "the API server on this machine is not ready",
                hint: "check its container and kubelet: `journalctl -u kubelet`",
                cause: error
            )
        }
    }

    /// Writes a time to the turn's Lease, without which no later change could reach this server.
    func probeWrites() async -> ReadyPodObservation.Writes {
        do {
            try await TurnLease.touch(in: AgentTurnAPI { try await self.client() }, at: Date())
            return .work
        } catch {
            return error is KubeError ? .refused : .unanswered
        }
    }

    func find(_ object: ObjectReference) async throws -> JSONValue? { try await client().find(object) }

    func write(_ object: JSONValue, isDryRun: Bool) async throws -> JSONValue {
        try await client().write(object, isDryRun: isDryRun)
    }

    func amend(_ object: ObjectReference, by patch: JSONValue) async throws -> JSONValue {
        try await client().amend(object, by: patch)
    }

    func remove(_ object: ObjectReference) async throws { try await client().remove(object) }

    func objects(matching rule: PruneRule) async throws -> [JSONValue] { try await client().objects(matching: rule) }

    func hasNodes() async throws -> Bool { try await client().hasNodes() }

    func servers() async throws -> Int {
        let client = try await client()
        let endpoints = try await asked { try await client.get("/api/v1/namespaces/default/endpoints/kubernetes") }
        return (endpoints?["subsets"]?.array ?? []).reduce(0) { $0 + ($1["addresses"]?.array?.count ?? 0) }
    }

    func nodes() async throws -> [JSONValue] {
        if let watchedNodes { return try await asked { try await watchedNodes.all() } }
        let client = try await client()
        return try await asked { try await client.list("/api/v1/nodes") }
    }

    func systemPod(_ name: String) async throws -> JSONValue? {
        let client = try await client()
        return try await asked { try await client.get("/api/v1/namespaces/kube-system/pods/\(name)") }
    }

    /// Uses a merge patch, because server-side apply would create a node that has not registered.
    func change(node name: String, by patch: JSONValue) async throws {
        let client = try await client()
        try await asked {
            let path = try await client.path(of: ObjectReference(apiVersion: "v1", kind: "Node", name: name))
            try await client.merge(patch, into: path)
        }
    }

    private func asked<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch let error as KubeError {
            throw error.isTransient ? AddonError.transient("\(error)") : .permanent("\(error)")
        } catch let error as FetchError {
            throw AddonError.transient("\(error)")
        }
    }

    /// Clients for the API servers of all control-plane machines, each reached by its etcd member's name in the hosts
    /// file.
    func others() async throws -> [KubeClient] {
        let config = try await nodeState.inputs().config
        guard let etcd = config.controlPlane?.etcdClusters.first else { return [] }
        let identity = try await identity()
        return etcd.members.map { member in
            KubeClient(
                endpoint: "https://\(config.network.apiHost):\(config.network.apiPort)",
                address: etcd.peerHost(of: member, in: config.clusterName),
                identity: identity,
                http: http,
                timeouts: timeouts
            )
        }
    }

    private func identity() async throws -> TLSIdentity {
        try await nodeState.identity(
            authority: NodePaths.authority,
            pair: NodePaths.adminPKI.appending("admin"),
            of: "the API server's administrator"
        )
    }

    /// A client with the current certificate.
    func client() async throws -> KubeClient {
        let port = try await nodeState.inputs().config.network.apiPort
        let identity = try await identity()
        let key = ["\(port)", identity.authorities, identity.certificate ?? "", identity.privateKey ?? ""]
        if let kept, kept.key == key { return kept.client }
        let client = KubeClient(
            endpoint: "https://127.0.0.1:\(port)",
            identity: identity,
            http: http,
            timeouts: timeouts
        )
        kept = (key, client)
        return client
    }
}

extension LocalAPIServer: TrialCluster {
    func items(at path: String, fields: FieldMask) async throws -> [JSONValue] {
        var (items, token) = ([JSONValue](), "")
        repeat {
            let next = token.isEmpty ? "" : "&continue=\(PercentEncoding.encode(token))"
            let page = try await client().get("\(path)&limit=250\(next)", fields: ["metadata": .all, "items": fields])
            guard let page else { throw AddonError.transient("the API server does not serve \(path)") }
            items += page["items"]?.array ?? []
            token = page["metadata"]?["continue"]?.string ?? ""
        } while !token.isEmpty
        return items
    }

    func text(at path: String) async throws -> String { try await client().text(at: path) }
}

extension NodeState {
    /// The certificates and key for a TLS client, from files that nodeup maintains.
    ///
    /// - Throws: ``Failure`` `credentials-missing` (waiting), which names the missing file.
    func identity(authority: FilePath, pair: FilePath, of whom: String) async throws -> TLSIdentity {
        var texts: [String] = []
        for path in [authority, FilePath(pair.string + ".crt"), FilePath(pair.string + ".key")] {
            guard try await node.status(of: path) != nil else {
                throw Failure(
                    .waiting,
                    code: "credentials-missing",
                    "\(path) for \(whom) does not exist",
                    hint: "nodeup issues it; see `nodeup status`"
                )
            }
            texts.append(String(decoding: try await node.read(path), as: UTF8.self))
        }
        return TLSIdentity(authorities: texts[0], certificate: texts[1], privateKey: texts[2])
    }
}
