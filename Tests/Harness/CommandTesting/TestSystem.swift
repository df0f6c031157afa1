// SPDX-License-Identifier: Apache-2.0
import Core

/// The workloads and pods of `kube-system` by name, which start out complete and healthy.
struct TestSystem: Sendable {
    var deployments: [String: JSONValue] = [:]
    var daemonSets: [String: JSONValue] = [:]
    var pods: [String: JSONValue] = [:]

    private static let apps = "/apis/apps/v1/namespaces/kube-system/"

    /// The DNS replicas are on no particular node, and every node may be a control plane.
    init(nodes: [String]) {
        deployments["coredns"] = Self.workload("coredns", app: "kube-dns")
        for name in ["coredns-a", "coredns-b"] { pods[name] = Self.pod(name, app: "kube-dns", on: nil) }
        let daemons = ["kube-proxy", "pod-network"]
        for app in daemons { daemonSets[app] = Self.workload(app, app: app) }
        for node in nodes {
            for app in daemons + ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
                pods["\(app)-\(node)"] = Self.pod("\(app)-\(node)", app: app, on: node)
            }
        }
    }

    static func serves(_ path: String) -> Bool {
        [apps + "deployments", apps + "daemonsets", "/api/v1/namespaces/kube-system/pods"].contains(path)
    }

    func list(at path: String) -> JSONValue {
        let all = path.hasSuffix("/pods") ? pods : path.hasSuffix("/deployments") ? deployments : daemonSets
        let items: [JSONValue] = all.keys.sorted().compactMap { all[$0] }
        return ["items": .array(items)]
    }

    /// A system-critical workload; as a Deployment it wants two pods, and its status says that it has them.
    static func workload(_ name: String, app: String) -> JSONValue {
        let selector: JSONValue = ["matchLabels": ["k8s-app": .string(app)]]
        let template: JSONValue = ["spec": ["priorityClassName": "system-cluster-critical"]]
        let spec: JSONValue = ["replicas": 2, "selector": selector, "template": template]
        let counts: JSONValue = ["replicas": 2, "updatedReplicas": 2]
        return ["metadata": ["name": .string(name)], "spec": spec, "status": counts]
    }

    static func pod(_ name: String, app: String, on node: String?, isReady: Bool = true) -> JSONValue {
        let labels: JSONValue = ["k8s-app": .string(app)]
        let metadata: JSONValue = ["name": .string(name), "namespace": "kube-system", "labels": labels]
        let condition: JSONValue = ["type": "Ready", "status": .string(isReady ? "True" : "False")]
        let container: JSONValue = ["name": "main", "ready": .bool(isReady)]
        let status: JSONValue = [
            "phase": "Running", "conditions": .array([condition]), "containerStatuses": .array([container]),
        ]
        var spec: JSONValue = [:]
        if let node { spec["nodeName"] = .string(node) }
        return ["metadata": metadata, "spec": spec, "status": status]
    }
}
