// SPDX-License-Identifier: Apache-2.0
import Addons
package import ClusterState
package import Core
import Eviction
import KubeAPI
import NodeAPI
package import StateStore

/// The workloads of `kube-system`, and the pods that they should have but do not.
///
/// What is wrong with a pod that exists is for ``PodHealth`` to say.
package struct SystemWorkloads: Sendable {
    /// Identifies a Deployment or a DaemonSet.
    package struct Name: Sendable, Hashable {
        var kind: String
        var name: String

        var isDNS: Bool { kind == "Deployment" && DNSPlacement.names.contains(name) }
    }

    /// Those of the built-in add-ons, which have to exist.
    package var builtIn: Set<Name>
    package var objects: [Name: JSONValue] = [:]
    package var pods: [JSONValue] = []
    /// The architecture of each node; it is only read if a built-in workload is for one of them.
    var architectures: [String: String] = [:]

    package var dns: Name { builtIn.first(where: \.isDNS) ?? Name(kind: "Deployment", name: DNSPlacement.names[0]) }

    /// The workloads of the built-in add-ons in a generation; without one, only DNS, which every cluster has.
    package static func builtIn(of generation: Generation?) async throws -> Set<Name> {
        guard let generation else { return [SystemWorkloads(builtIn: []).dns] }
        var names: Set<Name> = []
        for key in generation.manifest.objects.keys
        where AddonIndex.key(of: key).map(Addon.Origin.split)?.origin == .builtIn {
            for object in try JSONValue(parsing: await generation.object(named: key)).array ?? [] {
                guard let kind = object["kind"]?.string, kind == "Deployment" || kind == "DaemonSet" else { continue }
                names.insert(Name(kind: kind, name: object.objectName))
            }
        }
        // Without an index, no add-on has been left to the operator.
        let isPlain = generation.manifest.objects[AddonIndex.objectName] == nil
        return isPlain && !names.contains(where: \.isDNS) ? names.union([SystemWorkloads(builtIn: []).dns]) : names
    }

    /// Asks the API server, and for the nodes only if the caller has not listed them.
    ///
    /// A kind whose list fails is left out, unless `failed` throws.
    package static func read(
        from api: any KubernetesAPI,
        builtIn: Set<Name>,
        nodes: [JSONValue]? = nil,
        failed: (_ kind: String, any Error) throws -> Void = { throw $1 }
    ) async throws -> SystemWorkloads {
        var result = SystemWorkloads(builtIn: builtIn)
        for (kind, plural) in [("Deployment", "deployments"), ("DaemonSet", "daemonsets")] {
            do {
                for object in try await api.items(at: "/apis/apps/v1/namespaces/kube-system/\(plural)") {
                    result.objects[Name(kind: kind, name: object.objectName)] = object
                }
            } catch {
                try failed(kind, error)
                result.builtIn = result.builtIn.filter { $0.kind != kind }
            }
        }
        result.pods = try await api.items(at: "/api/v1/namespaces/kube-system/pods", keeping: ObservedFields.pod)
        if builtIn.contains(where: { result.architecture(of: $0) != nil }) {
            var listed: [JSONValue] = nodes ?? []
            if nodes == nil { listed = try await api.items(at: "/api/v1/nodes", keeping: ObservedFields.node) }
            for node in listed {
                result.architectures[node.objectName] = node["metadata"]?["labels"]?["kubernetes.io/arch"]?.string
            }
        }
        return result
    }

    private func architecture(of name: Name) -> String? {
        objects[name]?.member(at: "spec.template.spec.nodeSelector")?["kubernetes.io/arch"]?.string
    }

    /// The built-in and the system-critical workloads that are missing or lack pods.
    ///
    /// The built-in DaemonSets belong on each of `nodes` that has their architecture.
    package func absences(on nodes: [String]) -> [ValidationReport.Problem] {
        let critical = objects.filter { PodHealth.isCritical($0.value["spec"]?["template"] ?? [:]) }.keys
        let names = builtIn.union(critical).sorted { ($0.kind, $0.name) < ($1.kind, $1.name) }
        return names.compactMap { name in absence(of: name, on: nodes).map { Self.problem(name, $0) } }
    }

    /// The static pods that some of a cluster's control planes lack.
    ///
    /// kubelet may take a minute to register the API server's pod, and an only one has shown that it runs by answering.
    package func missingStaticPods(on controlPlanes: [String], of total: Int) -> [ValidationReport.Problem] {
        let components = (total > 1 ? ["kube-apiserver"] : []) + ["kube-controller-manager", "kube-scheduler"]
        let existing = Set(pods.map(\.objectName))
        var problems: [ValidationReport.Problem] = []
        for node in controlPlanes.sorted() {
            for component in components where !existing.contains("\(component)-\(node)") {
                let message =
                    "control-plane \"\(node)\" has no \(component) pod; if this lasts, run journalctl -u protokube -u"
                    + " kubelet on it"
                problems.append(.init(kind: "Pod", name: "kube-system/\(component)-\(node)", message: message))
            }
        }
        return problems
    }

    /// Why the cluster's DNS has pods, but none that is ready on a node that works; `nil` if that is not so.
    package func dnsOutage(despite unreadyNodes: Set<String>) -> ValidationReport.Problem? {
        let replicas = pods.filter { DNSPlacement.isReplica($0) && $0.isLivePod }
        guard let pod = replicas.first else { return nil }
        if replicas.contains(where: { $0.isReady && !unreadyNodes.contains($0.podNode ?? "") }) { return nil }
        let conditions: [JSONValue] = pod["status"]?["conditions"]?.array ?? []
        let scheduling = conditions.first { $0["type"]?.string == "PodScheduled" }?["message"]?.string
        var cause = scheduling ?? PodHealth.problem(of: pod)?.message ?? "pod \"\(pod.objectName)\" is not ready"
        if let node = pod.podNode, unreadyNodes.contains(node) { cause = "node \"\(node)\" is not ready" }
        return Self.problem(
            dns,
            "has no ready pod, so names do not resolve in pods: \(cause); see kubectl describe pod \(pod.objectName)"
                + " --namespace kube-system"
        )
    }

    package static func problem(_ name: Name, _ fault: String) -> ValidationReport.Problem {
        let subject = name.isDNS ? "the DNS Deployment" : name.kind
        return .init(kind: name.kind, name: "kube-system/\(name.name)", message: "\(subject) \"\(name.name)\" \(fault)")
    }

    private func absence(of name: Name, on nodes: [String]) -> String? {
        let restored =
            "protokube applies the built-in add-ons every three minutes; if this lasts, run journalctl -u protokube on a"
            + " control-plane machine"
        guard let object = objects[name] else { return "does not exist; \(restored)" }
        let (isBuiltIn, own) = (builtIn.contains(name), livePods(of: object))
        let status: JSONValue = object["status"] ?? [:]
        let wanted: Int
        let counted: Int
        if name.kind == "Deployment" {
            wanted = object["spec"]?["replicas"]?.wholeNumber ?? 1
            counted = status["replicas"]?.wholeNumber ?? 0
            if wanted == 0, isBuiltIn { return "is scaled to zero; \(restored)" }
        } else if isBuiltIn {
            let fitting = architecture(of: name).map { own in nodes.filter { architectures[$0] == own } } ?? nodes
            let bare = Set(fitting).subtracting(own.compactMap(\.podNode)).sorted()
            guard let first = bare.first else { return nil }
            let others = bare.count > 1 ? " and \(Count.of(bare.count - 1, "other node"))" : ""
            return "has no pod on \(first)\(others)" + Self.explanation(of: name, status)
        } else {
            wanted = status["desiredNumberScheduled"]?.wholeNumber ?? 0
            counted = status["currentNumberScheduled"]?.wholeNumber ?? 0
        }
        // The status stays as it was while no controller manager runs.
        let found = min(counted, own.count)
        guard found < wanted else { return nil }
        return (found == 0 ? "has no pod" : "has \(found) of \(wanted) pods") + Self.explanation(of: name, status)
    }

    /// The pods that a workload's labels select, and that have neither ended nor been told to.
    private func livePods(of object: JSONValue) -> [JSONValue] {
        let wanted: [String: JSONValue] = object["spec"]?["selector"]?["matchLabels"]?.object ?? [:]
        return pods.filter { pod in
            let labels: [String: JSONValue] = pod["metadata"]?["labels"]?.object ?? [:]
            return pod.isLivePod && wanted.allSatisfy { labels[$0.key]?.string == $0.value.string }
        }
    }

    /// The cause, which a Deployment copies from its ReplicaSet and a DaemonSet only tells in events, and the remedy.
    private static func explanation(of name: Name, _ status: JSONValue) -> String {
        let conditions: [JSONValue] = status["conditions"]?.array ?? []
        if let cause = conditions.first(where: { $0["type"]?.string == "ReplicaFailure" })?["message"]?.string {
            return ": \(cause); remove what refuses its pods, and Kubernetes tries again"
        }
        return "; if this lasts, check that kube-controller-manager runs, and see the events with kubectl describe"
            + " \(name.kind.lowercased()) \(name.name) --namespace kube-system"
    }
}
