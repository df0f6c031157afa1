// SPDX-License-Identifier: Apache-2.0
package import Core
package import KubeAPI

/// What NetworkPolicies see of a pod.
package struct PolicyPod: Sendable {
    package static let collection = "/api/v1/pods?fieldSelector=status.phase!%3DSucceeded,status.phase!%3DFailed"
    package static let fields: FieldMask = [
        "metadata": [
            "namespace": .all, "uid": .all, "labels": .all, "creationTimestamp": .all, "deletionTimestamp": .all,
            "annotations": FieldMask(members: [mirror: .all]),
        ],
        "spec": [
            "nodeName": .all, "hostNetwork": .all, "containers": ["ports": .all],
            "initContainers": ["ports": .all, "restartPolicy": .all],
        ],
        "status": ["podIP": .all, "phase": .all],
    ]
    /// Has the UID by which kubelet knows a static pod.
    private static let mirror = "kubernetes.io/config.mirror"

    package let namespace, name, uid, node: String
    /// `nil` until kubelet has reported it.
    package internal(set) var address: IPv4Address?
    let labels: [String: String]
    private(set) var ports: [PortName: [PortRange]] = [:]
    /// Of two pods that show the same address, the greater one has it.
    let recency: String

    /// Returns `nil` for a pod that has ended, has no node yet, or uses its node's network.
    package init?(_ pod: JSONValue) {
        let (metadata, spec) = (pod["metadata"], pod["spec"])
        guard let node = pod.podNode, spec?["hostNetwork"] != true,
            !["Succeeded", "Failed"].contains(pod["status"]?["phase"]?.string)
        else { return nil }
        (self.node, name, namespace) = (node, pod.objectName, metadata?["namespace"]?.string ?? "")
        uid = pod.annotation(Self.mirror) ?? metadata?["uid"]?.string ?? ""
        address = pod["status"]?["podIP"]?.string.flatMap(IPv4Address.init)
        labels = metadata?["labels"]?.texts ?? [:]
        recency = "\(metadata?["deletionTimestamp"] == nil) \(metadata?["creationTimestamp"]?.string ?? "") \(uid)"
        let sidecars = spec?["initContainers"]?.array?.filter { $0["restartPolicy"] == "Always" } ?? []
        for port in ((spec?["containers"]?.array ?? []) + sidecars).flatMap({ $0["ports"]?.array ?? [] }) {
            guard let name = port["name"]?.string, let transport = Transport(of: port),
                let number = port["containerPort"]?.portNumber
            else { continue }
            ports[PortName(transport: transport, name: name), default: []]
                .append(PortRange(transport, number, through: number))
        }
    }
}
