// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
package import KubeAPI
import Policies
import StateStore

/// What the NetworkPolicies say about one connection.
package struct Reachability: Encodable {
    /// What the policies of one end say.
    package struct Side: Encodable {
        /// Why no policy applies, whatever it selects.
        package var exemption: String?
        package var isolating: [String] = []
        package var admitting: [String] = []

        package var allows: Bool { isolating.isEmpty || !admitting.isEmpty }
    }

    package let allowed: Bool
    package let egress, ingress: Side
    /// Why packets may fare otherwise than the policies say.
    package let warnings: [String]
}

/// Asks whether one pod or address may connect to another.
package struct ConnectionQuestion {
    private let cluster: ResolvedCluster
    private let api: any KubernetesAPI
    private let isEnforced: Bool
    private let oversized: [String]
    private let nodes: [JSONValue]

    package init(about cluster: ResolvedCluster, in repository: ClusterRepository, world: any World) async throws {
        self.cluster = cluster
        isEnforced = try await repository.generations(of: cluster.name).current().enforcesPolicies()
        api = try await world.kubeAPI(of: cluster, in: repository)
        oversized = isEnforced ? try await api.oversizedPolicies() : []
        nodes = try await api.items(at: "/api/v1/nodes")
    }

    package func answer(from: String, to: String, port: PortRange) async throws -> Reachability {
        let (source, target) = try await (ConnectionEnd(from, in: api), ConnectionEnd(to, in: api))
        if try await isOfService(target.address, port) {
            throw CommandFailure(
                "\(target.address):\(port.first) is the address of a Service, and policies see the pod behind it",
                remedy: "name a pod from kubectl get endpointslices, and that pod's port"
            )
        }
        let tunnels = tunnels
        // Other pods make no difference to these two.
        let resolver = try await PolicyResolver(
            policies: api.items(at: NetworkPolicy.collection),
            pods: source.claimants + (target.address == source.address ? [] : target.claimants),
            namespaces: api.items(at: "/api/v1/namespaces"),
            tunnels: tunnels
        )
        let (sender, receiver) = (try source.pod(in: resolver), try target.pod(in: resolver))
        guard sender ?? receiver != nil || source.name ?? target.name != nil else {
            throw CommandFailure("no pod has \(from) or \(to)", remedy: "name at least one pod, as NAMESPACE/POD")
        }
        var warnings = isEnforced ? [] : [absence]
        func side(_ direction: NetworkPolicy.Direction, of pod: PolicyPod?, peer: IPv4Address) -> Reachability.Side {
            guard let pod else { return .init(exemption: "it is no pod on the pod network, so no policy applies") }
            let node = nodes.first { $0.objectName == pod.node }
            if peer == pod.address || node?.internalAddress == peer || node?.podRange?.isMachines(peer) == true {
                return .init(exemption: "traffic between a pod and itself or its own node always passes")
            }
            let seen = tunnels.first { direction == .ingress && $0.node == peer }?.source ?? peer
            var side = Reachability.Side()
            for policy in resolver.policies
            where resolver.selected(by: policy).contains(where: { resolver.pods[$0].address == pod.address }) {
                guard let permissions = resolver.permissions(of: policy, direction, for: pod) else { continue }
                side.isolating.append(policy.name)
                if oversized.contains(policy.name) {
                    warnings.append("\(policy.name) is too large to publish, so it admits no \(direction)")
                } else if permissions.contains(where: { $0.admits(seen, on: port, among: resolver.peers) }) {
                    side.admitting.append(policy.name)
                }
            }
            if isEnforced, !side.isolating.isEmpty, node.flatMap(Enforcement.init) != .enforcing {
                warnings.append(
                    "\(pod.node) does not report that it enforces \(direction); see kopslite validate cluster \(cluster.name)"
                )
            }
            return side
        }
        let egress = side(.egress, of: sender, peer: target.address)
        let ingress = side(.ingress, of: receiver, peer: source.address)
        return .init(allowed: egress.allows && ingress.allows, egress: egress, ingress: ingress, warnings: warnings)
    }

    /// Whether kube-proxy sends the connection elsewhere, also from a node port or a LoadBalancer's address.
    private func isOfService(_ address: IPv4Address, _ port: PortRange) async throws -> Bool {
        if IPv4CIDR(cluster.network.serviceCIDR)?.contains(address) == true { return true }
        let isOfNode = nodes.contains { $0.internalAddress == address }
        return try await api.items(at: "/api/v1/services").contains { service in
            let balanced = service.member(at: "status.loadBalancer.ingress")?.array?.compactMap { $0["ip"] } ?? []
            let isOuter = (balanced + (service["spec"]?["externalIPs"]?.array ?? [])).contains(.string("\(address)"))
            return (service["spec"]?["ports"]?.array ?? []).contains {
                $0["protocol"]?.string?.lowercased() == port.transport.rawValue
                    && (isOfNode && $0["nodePort"] == .int(Int(port.first))
                        || isOuter && $0["port"] == .int(Int(port.first)))
            }
        }
    }

    private var absence: String {
        cluster.network.hasExternalCNI == true
            ? "the pod network is \(cluster.network.podNetworkName), so the machines do not enforce this; its enforcer may"
            : "the machines do not enforce this; set spec.networkPolicies.enabled to true, and update the cluster"
    }

    /// The address that each node's own packets get in our tunnel.
    private var tunnels: [(node: IPv4Address, source: IPv4Address)] {
        guard isEnforced, cluster.facts.podRouting == .tunnel else { return [] }
        return nodes.compactMap { node in
            guard let address = node.internalAddress, let range = node.podRange else { return nil }
            return (address, range.base)
        }
    }
}

extension Permission {
    fileprivate func admits(_ peer: IPv4Address, on port: PortRange, among sets: [AddressSet]) -> Bool {
        peers.map { sets[$0].contains(peer) } != false
            && ports?.contains { $0.transport == port.transport && $0.first <= port.first && port.last <= $0.last }
                != false
    }
}

extension IPv4CIDR {
    /// The first address of a node's range is on its tunnel, and the second on its bridge.
    fileprivate func isMachines(_ address: IPv4Address) -> Bool {
        contains(address) && address.number - base.number < 2
    }
}

extension JSONValue {
    fileprivate var podRange: IPv4CIDR? { self["spec"]?["podCIDR"]?.string.flatMap { IPv4CIDR($0) } }

    fileprivate var internalAddress: IPv4Address? {
        let entry = self["status"]?["addresses"]?.array?.first { $0["type"] == "InternalIP" }
        return entry?["address"]?.string.flatMap(IPv4Address.init)
    }
}
