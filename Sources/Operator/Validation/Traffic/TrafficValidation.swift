// SPDX-License-Identifier: Apache-2.0
import Catalogue
import Clouds
package import ClusterAPI
package import ClusterState
import Core
import StateStore

extension TrafficCheck {
    /// Tries real traffic, and removes whatever it has created for that, also if the task is cancelled.
    package static func all(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        world: any World,
        options: TrafficOptions,
        note: (String) -> Void
    ) async -> [TrafficCheck] {
        var options = options
        var unknown: [TrafficCheck] = []
        do { options.checksPolicy = try await promisesPolicies(cluster, in: repository) } catch {
            unknown = [TrafficCheck(.policy, preventedBy: error)]
        }
        do {
            var api = try await world.kubeAPI(of: cluster, in: repository)
            if let file = options.kubeconfig {
                let (own, path) = (api, "/api/v1/namespaces/kube-system")
                api = try await world.kubeAPI(kubeconfig: file)
                guard try await api.get(path)["metadata"]?["uid"] == own.get(path)["metadata"]?["uid"] else {
                    throw CommandFailure(
                        "the current context of \(file) is another cluster",
                        remedy: "choose that of \(cluster.name) with kubectl config use-context"
                    )
                }
            }
            let namespace = ProbeNamespace(api: api, world: world)
            return await TrafficValidation(cluster: cluster, namespace: namespace, options: options).run(note: note)
                + unknown
        } catch {
            return options.kinds.map { TrafficCheck($0, preventedBy: error) } + unknown
        }
    }

    private static func promisesPolicies(
        _ cluster: ResolvedCluster,
        in repository: ClusterRepository
    ) async throws -> Bool {
        guard cluster.network.hasExternalCNI != true else {
            return Catalogue.standard.provider(of: .policies, in: cluster) { _ in false } != nil
        }
        do {
            let current = try await repository.generations(of: cluster.name).current()
            return try await current.enforcesPolicies() || current.hasPolicyAddon
        } catch GenerationError.notPublished { return false }
    }
}

/// One run of `validate cluster --deep`: a pod on each node serves, and a second one asks the others.
struct TrafficValidation: Sendable {
    let cluster: ResolvedCluster
    let namespace: ProbeNamespace
    let options: TrafficOptions

    struct Server: Sendable {
        let pod: ProbePod
        let node: NodeSample.Node
        let address: String
    }

    /// The nodes on which no pod could run, by the reason.
    private typealias Gaps = [String: [String]]

    private var metadata: MetadataProbe? { (cluster.rules as? any CloudProvider)?.metadataProbe }

    func run(note: (String) -> Void) async -> [TrafficCheck] {
        var checks: [TrafficCheck]
        var mayExist = false
        do {
            let sample = NodeSample(of: try await namespace.api.items(at: "/api/v1/nodes"), in: cluster)
            guard !sample.nodes.isEmpty else { throw CommandFailure("no node is ready") }
            note("trying traffic from \(Count.of(sample.nodes.count, "node")), in the namespace \(namespace.name)")
            mayExist = true
            try await namespace.create()
            checks = try await tryTraffic(on: sample, note: note)
            try await namespace.confirmIntact()
        } catch {
            checks = options.kinds.map { TrafficCheck($0, preventedBy: error) }
        }
        guard mayExist else { return checks }
        note("removing the namespace \(namespace.name)")
        let limit = options.checksLoadBalancer || options.checksClaim ? options.cloudTimeout : options.podTimeout
        do {
            // In a task of its own, which the cancellation of this one does not reach.
            try await Task { try await namespace.remove(within: max(limit, .seconds(60))) }.value
        } catch {
            checks.append(TrafficCheck(.cleanup, .unchecked, TrafficCheck.reason(for: error)))
        }
        return checks
    }

    private func tryTraffic(on sample: NodeSample, note: (String) -> Void) async throws -> [TrafficCheck] {
        var gaps = Gaps()
        let service = try await namespace.addService(named: "probe", type: "ClusterIP", port: 8080)
        let servers = try await startServers(on: sample, gaps: &gaps)
        async let access = [checkKubelets(.logs, of: servers), checkKubelets(.exec, of: servers)]
        let findings = try await ask(servers, service: service, gaps: &gaps)
        let endpoints = await forHint {
            try await namespace.api.get("/api/v1/namespaces/kube-system/endpoints/kube-dns")
        }
        let diagnosis = TrafficDiagnosis(
            cluster: cluster,
            findings: findings,
            metadata: metadata,
            dnsHasEndpoint: endpoints.map { $0["subsets"]?.array?.contains { $0["addresses"]?.array != nil } == true }
        )
        let missed = gaps.map { "on \(TrafficCheck.listing($0.value)): \($0.key)" }.sorted()
        let gap = "could not check " + TrafficCheck.listing(missed, separator: "; ")
        var checks = (diagnosis.checks + (await access)).map { check in
            let isSettled = check.status == .failed || (check.kind == .metadata && check.status == .skipped)
            return missed.isEmpty || isSettled ? check : TrafficCheck(check.kind, .unchecked, gap)
        }
        for kind in options.kinds where kind == .loadBalancer || kind == .claim {
            checks.append(servers.isEmpty ? TrafficCheck(kind, .unchecked, gap) : await checkCloud(kind, note: note))
        }
        // Last, since its policy cuts the servers off.
        if options.checksPolicy {
            let check = await PolicyCheck(namespace: namespace, options: options).run(between: servers)
            checks.append(missed.isEmpty || check.status == .failed ? check : TrafficCheck(.policy, .unchecked, gap))
        }
        return options.kinds.flatMap { kind in checks.filter { $0.kind == kind } }
    }

    private func startServers(on sample: NodeSample, gaps: inout Gaps) async throws -> [Server] {
        for node in sample.nodes {
            guard let taint = node.foreignTaint else { continue }
            // Cilium taints a node while its agent there is not ready.
            let network =
                cluster.network.hasExternalCNI == true ? "check the pod network's own pod there, or else " : ""
            let remedy = "\(network)remove the taint, or declare it in the taints of the instance group"
            gaps["the taint \(taint) keeps pods out; \(remedy)", default: []].append(node.name)
        }
        let nodes = sample.nodes.filter { $0.foreignTaint == nil }
        let pods = nodes.enumerated().map { ProbePod(role: .serve, index: $0, node: $1) }
        let states = try await namespace.run(pods, image: options.image, within: options.podTimeout)
        var servers: [Server] = []
        for (index, state) in states.enumerated() {
            if case .running(let address) = state {
                servers.append(Server(pod: pods[index], node: nodes[index], address: address))
            } else {
                gaps[await reason(for: state, of: pods[index]), default: []].append(nodes[index].name)
            }
        }
        return servers
    }

    private func ask(_ servers: [Server], service: String, gaps: inout Gaps) async throws -> [ProbeFindings] {
        let requests = metadata?.requests ?? []
        let peers = servers.indices.map { NodeSample.peers(of: $0, among: servers) }
        let pods = servers.enumerated().map { index, server in
            let variables = [
                "PEERS": peers[index].map(\.address).joined(separator: " "), "SERVICE": service,
                "API_NAME": "kubernetes.default.svc.\(cluster.network.dnsDomain)",
            ]
            return ProbePod(role: .ask, index: index, node: server.node, variables: variables, arguments: requests)
        }
        // A pod needs up to 12 s to find its MTU, and half a minute to be sure of a failure.
        let states = try await namespace.run(pods, image: options.image, within: options.podTimeout + .seconds(42))
        var all: [ProbeFindings] = []
        for (index, state) in states.enumerated() {
            let (node, asked) = (servers[index].node.name, peers[index].map(\.node.name))
            if case .ended(true, let message) = state,
                let found = ProbeFindings(node: node, peers: asked, metadataRequests: requests.count, message: message)
            {
                all.append(found)
            } else {
                gaps[await reason(for: state, of: pods[index]), default: []].append(node)
            }
        }
        return all
    }

    private func reason(for state: ProbePod.State, of pod: ProbePod) async -> String {
        switch state {
        case .keptOut(let reason): reason
        case .ended(_, let message):
            "the pod has ended early (\(message.split(separator: "\n").joined(separator: " "))); --deep-image must name busybox"
        case .starting, .running:
            "the pod has not come far enough in time\(await namespace.lastWarning(about: pod.name)); --deep-timeout gives it longer"
        }
    }

    /// Logs and exec both take a connection from the API server to the node's kubelet.
    private func checkKubelets(_ kind: TrafficCheck.Kind, of servers: [Server]) async -> TrafficCheck {
        let errors = await withTaskGroup(of: (node: String, error: any Error)?.self) { group in
            for server in servers {
                group.addTask {
                    do { try await hear(server, by: kind) } catch { return (server.node.name, error) }
                    return nil
                }
            }
            return await group.reduce(into: [(node: String, error: any Error)]()) { $0 += $1.map { [$0] } ?? [] }
        }.sorted { $0.node < $1.node }
        guard let first = errors.first?.error else {
            return TrafficCheck(kind, .passed, "kubectl \(kind) works on \(Count.of(servers.count, "node"))")
        }
        if TrafficCheck.isRefusal(first) { return TrafficCheck(kind, preventedBy: first) }
        return TrafficCheck(
            kind,
            .failed,
            "kubectl \(kind) does not work on \(TrafficCheck.listing(errors.map(\.node))) (\(TrafficCheck.reason(for: first)));"
                + " every firewall must admit TCP port 10250 from the control plane to these nodes, and their kubelets"
                + " need approved serving certificates"
        )
    }

    private func hear(_ server: Server, by kind: TrafficCheck.Kind) async throws {
        let path = "\(namespace.path)/pods/\(server.pod.name)"
        // The first line may not have reached the log yet.
        let heard = try await namespace.poll(for: .seconds(10)) {
            let text =
                kind == .logs
                ? try await namespace.api.log(ofPod: path)
                : try await namespace.api.exec(["echo", namespace.name], inPod: path)
            return text.contains(namespace.name) ? true : nil
        }
        if heard == nil { throw CommandFailure("the pod's output does not arrive") }
    }

    private func checkCloud(_ kind: TrafficCheck.Kind, note: (String) -> Void) async -> TrafficCheck {
        note("trying a \(kind == .claim ? "claim" : "load balancer"), which may take minutes")
        // On the nodes' own addresses, an Ingress has the usual port.
        let port = cluster.cluster.spec.hasNodeBalancer ? 18080 : 80
        do {
            return kind == .claim
                ? try await ClaimCheck(namespace: namespace, options: options).run()
                : try await LoadBalancerCheck(namespace: namespace, limit: options.cloudTimeout, port: port).run()
        } catch {
            return TrafficCheck(kind, preventedBy: error)
        }
    }
}
