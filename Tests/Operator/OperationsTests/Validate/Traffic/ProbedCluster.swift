// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import Operations

@testable import ClusterState

/// An API server whose pods answer as `probe.sh` does, in a network with some faults.
actor ProbedCluster: KubernetesAPI {
    struct Faults: Sendable {
        /// The line of the findings that replaces `NAME ok`, by the asking node and the name; a peer is named by its node.
        var findings: [String: [String: String]] = [:]
        /// The status of the pods on a node, instead of a working one.
        var statuses: [String: JSONValue] = [:]
        var unreachableKubelets: Set<String> = []
        var dnsHasEndpoint = true
        var hasStorageClass = true
        var bindsClaims = true
        /// The role of the pods that do not fare as the policy says.
        var wronged = ""
        /// Called before each request; it may throw.
        var before: @Sendable (_ path: String) throws -> Void = { _ in }
    }

    private let nodes: [JSONValue]
    private let faults: Faults
    private(set) var objects: [String: JSONValue] = [:]
    /// The nodes that have had a pod.
    private(set) var visited: Set<String> = []
    private(set) var patched: [String] = []

    init(nodes: [JSONValue], faults: Faults = Faults()) { (self.nodes, self.faults) = (nodes, faults) }

    static func node(_ name: String, group: String = "nodes", zone: String = "a", taint: String? = nil) -> JSONValue {
        let labels: JSONValue = [
            "kops.k8s.io/instancegroup": .string(group), "topology.kubernetes.io/zone": .string(zone),
        ]
        return [
            "metadata": ["name": .string(name), "labels": labels],
            "spec": ["taints": .array(taint.map { [["key": .string($0), "effect": "NoSchedule"]] } ?? [])],
            "status": ["conditions": [["type": "Ready", "status": "True"]]],
        ]
    }

    func get(_ request: String) throws -> JSONValue {
        try begin(request)
        let path = String(request.prefix { $0 != "?" })
        switch path.split(separator: "/").last {
        case "nodes": return ["items": .array(nodes)]
        case "kube-dns": return faults.dnsHasEndpoint ? ["subsets": [["addresses": [["ip": "100.96.0.2"]]]]] : [:]
        case "events": return ["items": [["message": "the last warning"]]]
        case "storageclasses":
            let marked: JSONValue = ["annotations": ["storageclass.kubernetes.io/is-default-class": "true"]]
            return ["items": faults.hasStorageClass ? [["metadata": marked]] : []]
        default:
            let items = objects.filter { $0.key == "\(path)/\($0.value.objectName)" }.map(\.value)
            return objects[path] ?? ["items": .array(items)]
        }
    }

    func create(_ object: JSONValue, in path: String) throws {
        try begin(path)
        var object = object
        switch object["kind"]?.string {
        case "Namespace": object["status"] = ["phase": "Active"]
        case "Pod": object["status"] = status(of: object)
        case "PersistentVolumeClaim" where faults.bindsClaims:
            object["metadata"]?["uid"] = "1234"
            object["spec"]?["volumeName"] = "pvc-1234"
        default: break
        }
        objects["\(path)/\(object.objectName)"] = object
    }

    func delete(_ path: String) throws {
        try begin(path)
        objects = objects.filter { !$0.key.contains(path.trimmingPrefix("/api/v1")) }
    }

    func merge(_ patch: JSONValue, into path: String) { patched.append(path) }
    func exec(_ command: [String], inPod path: String) throws -> String { try log(ofPod: path) }

    func log(ofPod path: String) throws -> String {
        try begin(path + "/log")
        guard let pod = objects[path], !faults.unreachableKubelets.contains(pod.podNode ?? "") else {
            throw KubeError(code: 500, reason: "InternalError", message: "dial tcp: i/o timeout")
        }
        return Self.variable("MARKER", of: pod)
    }

    private func begin(_ path: String) throws {
        try faults.before(path)
        try Task.checkCancellation()
    }

    private static func variable(_ name: String, of pod: JSONValue) -> String {
        pod["spec"]?["containers"]?[0]?["env"]?.array?.first { $0["name"]?.string == name }?["value"]?.string ?? ""
    }

    private func status(of pod: JSONValue) -> JSONValue {
        guard let node = pod.podNode else { return faults.bindsClaims ? Self.ended("") : ["phase": "Pending"] }
        visited.insert(node)
        if let status = faults.statuses[node] { return status }
        if let role = ["denied", "admitted"].first(where: pod.objectName.hasPrefix) {
            return role == faults.wronged ? Self.ended("policy failed\n", code: 1) : Self.ended("policy ok\n")
        }
        // The node's name stands for the pod's address.
        guard pod.objectName.hasPrefix("ask") else {
            return ["podIP": .string(node), "containerStatuses": [["state": ["running": [:]]]]]
        }
        let wrong = faults.findings[node] ?? [:]
        var lines = ["service", "dns", "api", "metadata/0", "metadata/1"].map { "\($0) \(wrong[$0] ?? "ok")" }
        for (index, peer) in Self.variable("PEERS", of: pod).split(separator: " ").enumerated() {
            lines.append("pods/\(index) \(wrong["pods/\(peer)"] ?? "ok")")
            if wrong["pods/\(peer)"] == nil { lines.append("mtu/\(index) \(wrong["mtu/\(peer)"] ?? "ok 1450")") }
        }
        return Self.ended(lines.joined(separator: "\n"))
    }

    static func ended(_ message: String, code: Int = 0) -> JSONValue {
        ["containerStatuses": [["state": ["terminated": ["exitCode": .int(code), "message": .string(message)]]]]]
    }
}
