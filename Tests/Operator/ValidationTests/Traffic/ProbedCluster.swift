// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI

@testable import ClusterState
@testable import CommandTesting
@testable import Validation

/// A cluster whose pods answer as `probe.sh` does, in a network with some faults.
struct ProbedCluster {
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

    let kube: TestKube
    private let faults: Faults
    private let visits: Bench.Recorder

    init(nodes: [JSONValue], faults: Faults = Faults()) {
        (kube, self.faults, visits) = (TestKube(nodes: nodes), faults, Bench.Recorder())
        let marked: JSONValue = ["annotations": ["storageclass.kubernetes.io/is-default-class": "true"]]
        if faults.hasStorageClass { kube["storageclasses"] = [["metadata": marked]] }
        let dns: JSONValue = ["name": "kube-dns", "namespace": "kube-system"]
        let subsets: JSONValue = faults.dnsHasEndpoint ? [["addresses": [["ip": "100.96.0.2"]]]] : []
        kube["endpoints"] = [["metadata": dns, "subsets": subsets]]
        kube.hooks.before = { request in
            try faults.before(request.path)
            try Task.checkCancellation()
        }
        kube.hooks.complete = { [self] in completed($0) }
        kube.hooks.text = { [self] in try output(at: $0) }
    }

    /// The nodes that have had a pod.
    var visited: Set<String> { Set(visits.all) }
    var patched: [String] { kube.changes.filter { $0.method == "PATCH" }.map(\.path) }

    /// What the checks have made and not removed.
    var objects: [JSONValue] {
        ["namespaces", "networkpolicies", "persistentvolumeclaims", "pods", "serviceaccounts", "services"].flatMap {
            kube[$0]
        }
    }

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

    private func completed(_ new: JSONValue) -> JSONValue {
        var object = new
        switch object["kind"]?.string {
        case "Namespace": object["status"] = ["phase": "Active"]
        case "Pod": object["status"] = status(of: object)
        case "PersistentVolumeClaim" where faults.bindsClaims:
            object["metadata"]?["uid"] = "1234"
            object["spec"]?["volumeName"] = "pvc-1234"
            kube["persistentvolumes"] = [["metadata": ["name": "pvc-1234"]]]
        default: break
        }
        let subject = new["metadata"] ?? [:]
        let event: JSONValue = [
            "metadata": subject, "involvedObject": subject, "type": "Warning", "message": "the last warning",
        ]
        kube.edit("events") { $0.append(event) }
        return object
    }

    private func output(at path: String) throws -> String {
        let pod = kube.pods.first { path.contains("/pods/\($0.objectName)/") }
        guard let pod, !faults.unreachableKubelets.contains(pod.podNode ?? "") else {
            throw KubeError(code: 500, reason: "InternalError", message: "dial tcp: i/o timeout")
        }
        return Self.variable("MARKER", of: pod)
    }

    private static func variable(_ name: String, of pod: JSONValue) -> String {
        pod["spec"]?["containers"]?[0]?["env"]?.array?.first { $0["name"]?.string == name }?["value"]?.string ?? ""
    }

    private func status(of pod: JSONValue) -> JSONValue {
        guard let node = pod.podNode else { return faults.bindsClaims ? Self.ended("") : ["phase": "Pending"] }
        visits.add(node)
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
