// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core

extension ClusterValidation {
    /// Pods that still run in another container runtime than their node uses, where no kubelet looks after them.
    func runtimeProblems() -> [ValidationReport.Problem] {
        let current = runtimes
        return observation.pods.compactMap { pod -> ValidationReport.Problem? in
            guard let node = pod["spec"]?["nodeName"]?.string, let runtime = current[node] else { return nil }
            let containers: [JSONValue] = pod["status"]?["containerStatuses"]?.array ?? []
            let running = containers.filter { $0["state"]?["running"]?.object != nil }
            let found: [String] = running.compactMap { Self.runtime(in: $0["containerID"]?.string) }
            guard let old = found.first(where: { $0 != runtime }) else { return nil }
            let namespace = pod["metadata"]?["namespace"]?.string ?? ""
            let name = pod["metadata"]?["name"]?.string ?? ""
            return ValidationReport.Problem(
                kind: "Pod",
                name: "\(namespace)/\(name)",
                message: "pod \"\(name)\" still runs in \(old), but \(node) uses \(runtime); drain the node, and"
                    + " delete the machine with kopslite delete instance \(node) --name \(cluster.name)"
            )
        }
    }

    /// Nodes without the declared runtime, unless they are known to run an older generation.
    func runtimeWarnings() -> [ValidationReport.Problem] {
        let declared = cluster.containerRuntime.rawValue
        let told = Set(laggards.map(\.machine))
        let others = runtimes.filter { $0.value != declared && !told.contains($0.key) }
        return others.sorted { $0.key < $1.key }.map { node, runtime in
            ValidationReport.Problem(
                kind: "Node",
                name: node,
                message: "runs its pods in \(runtime), but \(declared) is declared; see what the change costs with"
                    + " kopslite reconcile cluster \(cluster.name)"
            )
        }
    }

    /// The runtimes that kubelets report, by node.
    private var runtimes: [String: String] {
        var result: [String: String] = [:]
        for node in observation.nodes ?? [] {
            guard let name = node["metadata"]?["name"]?.string else { continue }
            result[name] = Self.runtime(in: node["status"]?["nodeInfo"]?["containerRuntimeVersion"]?.string)
        }
        return result
    }

    /// The scheme of a text such as `containerd://1.6.20`; `nil` unless it is a known runtime.
    private static func runtime(in text: String?) -> String? {
        guard let text else { return nil }
        return ContainerRuntime(rawValue: String(text.prefix { $0 != ":" }))?.rawValue
    }
}
