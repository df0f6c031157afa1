// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI

/// An API server in memory with one workload, its controller, and kubelets.
///
/// A pod crashes if the annotation `setting` of its template is `bad`.
///
/// - Source: Kubernetes' `pkg/controller/daemon/update.go` and `pkg/controller/deployment/rolling.go`.
actor RollingAPI: TrialCluster {
    enum Trouble { case dead, slow, broken }

    struct Pod {
        let name, node, hash, setting: String
        let created: Int
        var deleted: Int?
    }

    private(set) var time = 1_767_225_600
    private(set) var stored: [String: JSONValue] = [:]
    private(set) var pods: [Pod] = []
    /// All that have ever been made, in order.
    private(set) var made: [Pod] = []
    /// The fewest ready pods since ``forget()``.
    private(set) var fewestReady = Int.max
    private var troubles: [String: Trouble] = [:]
    private var revisions: [String] = []
    private let names: [String]

    init(nodes: Int) { names = (0..<nodes).map { "n\(10 + $0)" } }

    func afflict(_ node: String, with trouble: Trouble) { troubles[node] = trouble }
    func forget() { (made, fewestReady) = ([], .max) }
    var workload: JSONValue { stored["workload"] ?? [:] }
    var settings: [String] { pods.filter { $0.deleted == nil }.map(\.setting).sorted() }

    // MARK: Requests

    func find(_ object: ObjectReference) -> JSONValue? { stored[object.name] }
    func objects(matching rule: PruneRule) -> [JSONValue] { [] }
    func hasNodes() -> Bool { true }
    func text(at path: String) -> String { "starting\nfatal: no such setting\n" }
    func amend(_ object: ObjectReference, by patch: JSONValue) -> JSONValue { stored[object.name] ?? [:] }

    func remove(_ object: ObjectReference) {
        stored[object.name] = .none
        delete(pods.filter { $0.name == object.name })
    }

    func write(_ object: JSONValue, isDryRun: Bool) -> JSONValue {
        var object = object.setting("metadata.uid", to: "uid").setting("metadata.generation", to: 1)
        if object.objectName == "workload" {
            // Its controller has yet to see a change.
            let isSame = object["spec"] == workload["spec"] && object["metadata"] == workload["metadata"]
            object["status"] = isSame ? workload["status"] : ["desiredNumberScheduled": .int(names.count)]
        }
        if !isDryRun { stored[object.objectName] = object }
        return object
    }

    func nodes() -> [JSONValue] {
        names.map { name in
            let ready: JSONValue = ["type": "Ready", "status": troubles[name] == .dead ? "Unknown" : "True"]
            return ["metadata": ["name": .string(name)], "status": ["conditions": [ready]]]
        }
    }

    func items(at path: String, fields: FieldMask) throws -> [JSONValue] {
        var found = pods.map(document)
        if !path.contains("/pods?") {
            found = revisions.enumerated().map { number, hash in
                var revision: JSONValue = ["metadata": metadata(hash, hash: hash)]
                revision["revision"] = isDaemonSet ? .int(number + 1) : .none
                revision["metadata"]?["annotations"] = ["deployment.kubernetes.io/revision": .string("\(number + 1)")]
                return revision
            }
        }
        return try found.map { try fields.parse($0.encoded()) }
    }

    private func metadata(_ name: String, hash: String) -> JSONValue {
        let label = isDaemonSet ? "controller-revision-hash" : "pod-template-hash"
        return ["name": .string(name), "labels": .object([label: .string(hash)]), "ownerReferences": [["uid": "uid"]]]
    }

    private func document(of pod: Pod) -> JSONValue {
        func stamp(_ time: Int) -> JSONValue { .string(Date(timeIntervalSince1970: Double(time)).ISO8601Format()) }
        var metadata = metadata(pod.name, hash: pod.hash)
        (metadata["creationTimestamp"], metadata["deletionTimestamp"]) = (stamp(pod.created), pod.deleted.map(stamp))
        let ready: JSONValue = [
            "type": "Ready", "status": isReady(pod) ? "True" : "False", "lastTransitionTime": stamp(pod.created),
        ]
        let container: JSONValue = [
            "name": "main", "ready": .bool(isReady(pod)),
            "restartCount": .int(crashes(pod) ? (time - pod.created) / 10 : 0),
        ]
        let status: JSONValue = ["conditions": [ready], "containerStatuses": [container]]
        return ["metadata": metadata, "spec": ["nodeName": .string(pod.node)], "status": status]
    }

    // MARK: Controllers

    private var isDaemonSet: Bool { workload["kind"] == "DaemonSet" }
    private func crashes(_ pod: Pod) -> Bool { pod.setting == "bad" || troubles[pod.node] == .broken }

    private func isReady(_ pod: Pod) -> Bool {
        let isPulling = troubles[pod.node] == .slow && pod.setting != "first"
        return pod.deleted == nil && !crashes(pod) && troubles[pod.node] != .dead && !isPulling
    }

    private func isAvailable(_ pod: Pod) -> Bool { isReady(pod) && time - pod.created >= number("minReadySeconds", 0) }
    private func number(_ path: String, _ fallback: Int) -> Int {
        workload.member(at: "spec.\(path)")?.wholeNumber ?? fallback
    }

    private func delete(_ doomed: some Sequence<Pod>) {
        let names = doomed.map(\.name)
        for index in pods.indices where names.contains(pods[index].name) { pods[index].deleted = time }
    }

    /// Lets time pass while no controller runs.
    func stall(for seconds: Int) { time += seconds }

    /// Lets five seconds pass.
    func tick() throws {
        time += 5
        pods.removeAll { $0.deleted != nil && troubles[$0.node] != .dead }
        let template = workload.member(at: "spec.template") ?? [:]
        let hash = try template.encoded().sha256
        revisions = revisions.filter { $0 != hash } + [hash]
        func start(on node: String) {
            let setting = template.annotation("setting") ?? ""
            pods.append(Pod(name: "\(node)-\(time)", node: node, hash: hash, setting: setting, created: time))
            made += pods.suffix(1)
        }
        var live: [Pod] { pods.filter { $0.deleted == nil } }
        let old = live.filter { $0.hash != hash }
        if isDaemonSet {
            for node in names where !pods.contains(where: { $0.node == node }) { start(on: node) }
            if workload.member(at: "spec.updateStrategy.type") != "OnDelete" {
                let unavailable = pods.count { $0.deleted != nil || $0.hash == hash && !isAvailable($0) }
                let room = max(0, number("updateStrategy.rollingUpdate.maxUnavailable", 1) - unavailable)
                delete(old.filter { !isAvailable($0) } + old.filter(isAvailable).prefix(room))
            }
        } else if workload.member(at: "spec.paused") != .bool(true) {
            let replicas = number("replicas", 1)
            let least = replicas - number("strategy.rollingUpdate.maxUnavailable", 0)
            let room = live.count - least - live.count { $0.hash == hash && !isAvailable($0) }
            delete((old.filter { !isReady($0) } + old.filter(isReady)).prefix(max(0, room)))
            let most = replicas + number("strategy.rollingUpdate.maxSurge", 1)
            let count = min(most - live.count, replicas - live.count { $0.hash == hash })
            let vacant = names.filter { node in troubles[node] != .dead && !live.contains { $0.node == node } }
            for node in vacant.prefix(max(0, count)) { start(on: node) }
        }
        stored["workload"]?["status"] = ["observedGeneration": 1, "desiredNumberScheduled": .int(names.count)]
        fewestReady = min(fewestReady, pods.count(where: isReady))
    }
}
