// SPDX-License-Identifier: Apache-2.0
import Core

/// Building blocks for the objects of several add-ons.
enum Manifest {
    static let namespace = "kube-system"
    /// For pods that belong on every node from the start.
    static let tolerateAll: JSONValue = [["operator": "Exists"]]

    /// An object in the add-ons' namespace; `members` are its fields next to the metadata.
    static func object(
        _ kind: String,
        api: String = "v1",
        name: String,
        labels: [String: String] = [:],
        members: [String: JSONValue] = [:]
    ) -> JSONValue {
        document(kind, api: api, metadata: metadata(name, labels: labels, namespaced: true), members: members)
    }

    /// An object without a namespace.
    static func clusterObject(
        _ kind: String,
        api: String,
        name: String,
        members: [String: JSONValue] = [:]
    ) -> JSONValue {
        document(kind, api: api, metadata: metadata(name, labels: [:], namespaced: false), members: members)
    }

    private static func metadata(_ name: String, labels: [String: String], namespaced: Bool) -> JSONValue {
        var metadata: [String: JSONValue] = ["name": .string(name)]
        if namespaced { metadata["namespace"] = .string(namespace) }
        if !labels.isEmpty { metadata["labels"] = .object(labels.mapValues { .string($0) }) }
        return .object(metadata)
    }

    private static func document(
        _ kind: String,
        api: String,
        metadata: JSONValue,
        members: [String: JSONValue]
    ) -> JSONValue {
        var document = members
        document["apiVersion"] = .string(api)
        document["kind"] = .string(kind)
        document["metadata"] = metadata
        return .object(document)
    }

    static func serviceAccount(_ name: String) -> JSONValue { object("ServiceAccount", name: name) }

    static func clusterRole(_ name: String, rules: [JSONValue]) -> JSONValue {
        clusterObject("ClusterRole", api: rbac, name: name, members: ["rules": .array(rules)])
    }

    static func rule(group: String = "", _ resources: [String], _ verbs: [String]) -> JSONValue {
        [
            "apiGroups": [.string(group)],
            "resources": .array(resources.map { .string($0) }),
            "verbs": .array(verbs.map { .string($0) }),
        ]
    }

    /// Binds a ClusterRole in all namespaces.
    static func clusterRoleBinding(_ name: String, role: String, subject: JSONValue?) -> JSONValue {
        let reference: JSONValue = [
            "apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": .string(role),
        ]
        return clusterObject(
            "ClusterRoleBinding",
            api: rbac,
            name: name,
            members: ["roleRef": reference, "subjects": .array(subject.map { [$0] } ?? [])]
        )
    }

    static func group(_ name: String) -> JSONValue {
        ["apiGroup": "rbac.authorization.k8s.io", "kind": "Group", "name": .string(name)]
    }

    static func user(_ name: String) -> JSONValue {
        ["apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": .string(name)]
    }

    static func account(_ name: String) -> JSONValue {
        ["kind": "ServiceAccount", "name": .string(name), "namespace": .string(namespace)]
    }

    static func daemonSet(_ name: String, pod: [String: JSONValue]) -> JSONValue {
        let labels: JSONValue = ["k8s-app": .string(name)]
        let spec: JSONValue = [
            "selector": ["matchLabels": labels],
            "template": ["metadata": ["labels": labels], "spec": .object(pod)],
            "updateStrategy": ["type": "RollingUpdate"],
            // A container without a probe is ready for a moment even if it exits at once; the next node must not follow.
            "minReadySeconds": 10,
        ]
        return object("DaemonSet", api: "apps/v1", name: name, labels: ["k8s-app": name], members: ["spec": spec])
    }

    /// An environment variable with the name of the pod's node.
    static let nodeName: JSONValue = [
        "name": "NODE_NAME", "valueFrom": ["fieldRef": ["fieldPath": "spec.nodeName"]],
    ]

    /// A volume for a path on the machine.
    static func hostPath(_ name: String, _ path: String, type: String) -> JSONValue {
        ["name": .string(name), "hostPath": ["path": .string(path), "type": .string(type)]]
    }

    private static let rbac = "rbac.authorization.k8s.io/v1"
}
