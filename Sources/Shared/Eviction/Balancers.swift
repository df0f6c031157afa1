// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials
import KubeAPI
import NodeAPI

/// The load balancers of a cluster's Services and Ingresses, which go on using a node that is only cordoned.
struct Balancers {
    /// Kubernetes' service controller leaves out a Node with this label; from 1.34 on, not if its value says false.
    static let label = "node.kubernetes.io/exclude-from-external-load-balancers"
    /// Tells a drain's label from an operator's.
    static let ourValue: JSONValue = "kopslite"
    /// The annotation with the operator's value of the label, while a drain has replaced that.
    static let formerValue = "kopslite.io/former-exclusion"
    /// What Go's `ParseBool` takes for false.
    private static let falseValues: Set = ["0", "f", "F", "false", "FALSE", "False"]

    let eviction: PodEviction
    let policy: DrainPolicy

    static func value(on node: JSONValue) -> String? { node["metadata"]?["labels"]?[label]?.string }
    static func excludes(_ node: JSONValue) -> Bool { value(on: node).map { !falseValues.contains($0) } ?? false }
    static func isExcludedByDrain(_ node: JSONValue) -> Bool { node["metadata"]?["labels"]?[label] == ourValue }

    /// What the load balancers mean for the drain of some nodes.
    enum Situation {
        case unused
        /// They only have the nodes' own addresses, from which nothing could steer a client away.
        case ownAddresses
        /// They are better off with a drained node than with none.
        case noOtherNode
        /// Their health checks have not admitted any other node yet.
        case onlyNewNodes
        /// A Service is only reached through these nodes, so it would be down while a budget holds up its pods.
        case onlyEndpoints
        case used
    }

    /// Whoever may not look has to assume that there are some.
    func survey(for names: [String], at now: Int) async throws -> (situation: Situation, waits: BalancerWaits) {
        guard let all = try await eviction.permittedList("/api/v1/services") else {
            return (.used, policy.waits(for: []))
        }
        let services = all.filter { $0["spec"]?["type"] == "LoadBalancer" && !Self.hasNodeAddresses($0) }
        let waits = policy.waits(for: services)
        // The Ingresses there show the addresses of their controller's Service.
        if services.isEmpty, policy.settings == nil, all.contains(where: Self.hasNodeAddresses) {
            return (.ownAddresses, waits)
        }
        return (try await situation(of: names, beside: services, waits, at: now), waits)
    }

    /// Whether protokube serves a Service for `spec.nodeLoadBalancer`.
    private static func hasNodeAddresses(_ service: JSONValue) -> Bool {
        (service["status"]?["conditions"]?.array ?? []).contains {
            $0["type"]?.string == ListeningPorts.serviceCondition
        }
    }

    private func situation(
        of names: [String],
        beside services: [JSONValue],
        _ waits: BalancerWaits,
        at now: Int
    ) async throws -> Situation {
        // Whoever states waits has a load balancer, even if the cluster does not show it.
        if services.isEmpty, policy.settings == nil, try await !hasIngress() { return .unused }
        guard let nodes = try await eviction.permittedList("/api/v1/nodes") else { return .used }
        let others = nodes.filter { $0.isReady && !Self.excludes($0) && !names.contains($0.objectName) }
        if others.isEmpty { return .noOtherNode }
        if others.allSatisfy({ Self.isNew($0, within: waits.registration, of: now) }) { return .onlyNewNodes }
        for service in services where service["spec"]?["externalTrafficPolicy"] == "Local" {
            let hosts = try await hosts(of: service)
            if !hosts.isEmpty, !others.contains(where: { hosts.contains($0.objectName) }) { return .onlyEndpoints }
        }
        return .used
    }

    private func hasIngress() async throws -> Bool {
        let ingresses = try await eviction.permittedList("/apis/networking.k8s.io/v1/ingresses")
        return ingresses?.contains { $0["status"]?["loadBalancer"]?["ingress"]?.array?.isEmpty == false } ?? true
    }

    /// The nodes with ready pods of a Service; Kubernetes 1.20 has only this API for that.
    private func hosts(of service: JSONValue) async throws -> Set<String> {
        let namespace = service["metadata"]?["namespace"]?.string ?? ""
        let path = "/api/v1/namespaces/\(namespace)/endpoints?fieldSelector=metadata.name%3D\(service.objectName)"
        return Set((try await eviction.permittedList(path) ?? []).flatMap(\.readyHosts))
    }

    private static func isNew(_ node: JSONValue, within seconds: Int, of now: Int) -> Bool {
        guard let text = node.readyCondition?["lastTransitionTime"]?.string,
            let ready = try? Date(text, strategy: .iso8601)
        else { return false }
        return abs(Double(now) - ready.timeIntervalSince1970) < Double(seconds)
    }
}

extension JSONValue {
    /// The nodes on which an object of the kind Endpoints has a ready pod.
    package var readyHosts: [String] {
        (self["subsets"]?.array ?? []).flatMap { $0["addresses"]?.array ?? [] }.compactMap { $0["nodeName"]?.string }
    }
}
