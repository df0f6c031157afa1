// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI

/// The load balancers of a cluster's Services and Ingresses, which go on using a node that is only cordoned.
struct Balancers {
    /// Kubernetes' service controller leaves out a Node with this label, whatever its value.
    static let label = "node.kubernetes.io/exclude-from-external-load-balancers"
    /// Tells a drain's label from an operator's.
    static let ourValue: JSONValue = "kopslite"

    let eviction: PodEviction

    static func excludes(_ node: JSONValue) -> Bool { node["metadata"]?["labels"]?[label]?.string != .none }
    static func isExcludedByDrain(_ node: JSONValue) -> Bool { node["metadata"]?["labels"]?[label] == ourValue }

    /// Whoever may not look has to assume so.
    func exist() async throws -> Bool {
        guard let services = try await eviction.permittedList("/api/v1/services") else { return true }
        if services.contains(where: { $0["spec"]?["type"] == "LoadBalancer" }) { return true }
        guard let ingresses = try await eviction.permittedList("/apis/networking.k8s.io/v1/ingresses") else {
            return true
        }
        return ingresses.contains { $0["status"]?["loadBalancer"]?["ingress"]?.array?.isEmpty == false }
    }

    func haveNode(besides names: [String]) async throws -> Bool {
        guard let nodes = try await eviction.permittedList("/api/v1/nodes") else { return true }
        return nodes.contains { $0.isReady && !Self.excludes($0) && !names.contains($0.objectName) }
    }
}
