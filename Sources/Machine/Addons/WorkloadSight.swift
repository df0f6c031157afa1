// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI

/// One look at a DaemonSet or a Deployment, and at its pods.
struct WorkloadSight: Sendable {
    /// On a workload during an ``AddonTrial``: the digest of the add-on from which it comes.
    static let annotation = "kopslite.io/trial"

    let name: String
    let isDaemonSet: Bool
    /// How many pods it should have.
    let wanted: Int
    let pods: [PodSight]
    let liveNodes: Set<String>
    /// `nil` until its controller has seen it.
    private let digest: String?

    /// Looks at a workload; `nil` if it does not exist.
    init?(
        of workload: ObjectReference,
        among nodes: [JSONValue],
        in cluster: any TrialCluster,
        at now: Int
    )
        async throws
    {
        guard let live = try await cluster.find(workload) else { return nil }
        let isDaemonSet = workload.kind == "DaemonSet"
        let labels = (live.member(at: "spec.selector.matchLabels")?.object ?? [:]).map { "\($0)=\($1.string ?? "")" }
        let selector = "?labelSelector=" + PercentEncoding.encode(labels.sorted().joined(separator: ","))
        let scope = "namespaces/\(workload.namespace ?? "default")"
        let revisions = try await cluster.items(
            at: "/apis/apps/v1/\(scope)/\(isDaemonSet ? "controllerrevisions" : "replicasets")\(selector)",
            fields: ["metadata": Self.metadata, "revision": .all]
        ).filter { Self.isOwned($0, by: [live]) }
        // Both controllers give the highest number to the current template, also if that is an earlier one.
        let label = isDaemonSet ? "controller-revision-hash" : "pod-template-hash"
        let hash = revisions.max { Self.number(of: $0) < Self.number(of: $1) }?["metadata"]?["labels"]?[label]?.string
        let byName = Dictionary(nodes.map { ($0.objectName, $0) }) { first, _ in first }
        pods = try await cluster.items(at: "/api/v1/\(scope)/pods\(selector)", fields: Self.podFields)
            .filter { Self.isOwned($0, by: [live] + revisions) }
            // A ReplicaSet leaves its evicted pods behind.
            .filter { !["Failed", "Succeeded"].contains($0.member(at: "status.phase")?.string) }
            .map {
                let isNew = $0["metadata"]?["labels"]?[label]?.string == hash
                return PodSight($0, isNew: isNew, on: byName[$0.podNode ?? ""], at: now)
            }
        func count(_ path: String) -> Int { live.member(at: path)?.wholeNumber ?? 0 }
        (name, self.isDaemonSet) = (workload.description, isDaemonSet)
        wanted = count(isDaemonSet ? "status.desiredNumberScheduled" : "spec.replicas")
        liveNodes = Set(nodes.filter(\.isLiveNode).map(\.objectName))
        let isSeen = count("status.observedGeneration") >= count("metadata.generation")
        digest = isSeen ? live.annotation(Self.annotation) : nil
    }

    /// Whether its controller works on the add-on with a digest, so that new pods are those of that add-on.
    func runs(_ digest: String) -> Bool { self.digest == digest }

    /// Whether it has all its pods, and no old one that anybody could remove.
    var isCurrent: Bool {
        pods.count >= wanted && pods.allSatisfy { $0.isNew || !$0.isOnLiveNode || $0.leaving != nil && $0.isSlow }
    }

    private static func number(of revision: JSONValue) -> Int {
        revision["revision"]?.wholeNumber ?? Int(revision.annotation("deployment.kubernetes.io/revision") ?? "") ?? 0
    }

    private static func isOwned(_ object: JSONValue, by owners: [JSONValue]) -> Bool {
        (object.member(at: "metadata.ownerReferences")?.array ?? []).contains { reference in
            owners.contains { $0.member(at: "metadata.uid")?.string == reference["uid"]?.string }
        }
    }

    private static let metadata: FieldMask = [
        "name": .all, "namespace": .all, "uid": .all, "labels": .all, "creationTimestamp": .all,
        "deletionTimestamp": .all, "ownerReferences": ["uid": .all],
        "annotations": ["deployment.kubernetes.io/revision": .all],
    ]
    private static let container: FieldMask = ["name": .all, "ready": .all, "restartCount": .all, "state": .all]
    private static let podFields: FieldMask = [
        "metadata": metadata, "spec": ["nodeName": .all],
        "status": [
            "phase": .all, "conditions": .all, "containerStatuses": container, "initContainerStatuses": container,
        ],
    ]
}

/// What an ``AddonTrial`` sees of a pod; times and spans are in seconds.
struct PodSight: Sendable, Equatable {
    let name, namespace: String
    let node: String?
    /// Whether it has its workload's current template.
    let isNew: Bool
    /// Whether its kubelet reports, and whether that says it is ready; both hold while it has no node yet.
    let isOnLiveNode, isOnReadyNode: Bool
    let isOnControlPlane: Bool
    let created, nodeJoined: Int
    /// For how long it has been ready, and for how long it has been deleted.
    let ready, leaving: Int?
    /// Whether it is late to start or to end, as during a slow pull.
    let isSlow: Bool
    /// Whether it is ready, and not only between two crashes.
    let works: Bool
    /// What shows that it does not work; `nil` if it does, or may yet.
    let fault: String?
    /// The container whose log tells why.
    let culprit: String?

    init(_ pod: JSONValue, isNew: Bool, on node: JSONValue?, at now: Int) {
        func time(_ value: JSONValue?) -> Int? {
            (try? Date(value?.string ?? "", strategy: .iso8601)).map { Int($0.timeIntervalSince1970) }
        }
        (name, namespace) = (pod.objectName, pod.member(at: "metadata.namespace")?.string ?? "default")
        (self.node, self.isNew) = (pod.podNode, isNew)
        isOnLiveNode = pod.podNode == nil || node?.isLiveNode == true
        isOnReadyNode = pod.podNode == nil || node?.isReady == true
        isOnControlPlane = node?.isControlPlane == true
        let created = time(pod.member(at: "metadata.creationTimestamp")) ?? now
        self.created = created
        nodeJoined = time(node?.member(at: "metadata.creationTimestamp")) ?? 0
        leaving = time(pod.member(at: "metadata.deletionTimestamp")).map { now - $0 }
        // A node's clock may be ahead.
        let unchanged = abs(now - (time(pod.readyCondition?["lastTransitionTime"]) ?? now))
        ready = pod.isReady && isOnReadyNode && leaving == nil ? unchanged : nil

        let containers = pod.member(at: "status.containerStatuses")?.array ?? []
        let all = (pod.member(at: "status.initContainerStatuses")?.array ?? []) + containers
        // One restart may be that of its machine.
        let crashed = all.filter { $0["restartCount"]?.wholeNumber ?? 0 >= 2 }
        let starts = containers.compactMap { time($0.member(at: "state.running.startedAt")) }
        let running = starts.count == containers.count ? starts.max().map { now - max($0, created) } : nil
        let failing = crashed.first { $0["ready"] != .bool(true) }
        if !pod.isReady, failing != nil {
            fault = "crashes"
        } else if !pod.isReady, min(running ?? 0, unchanged) > AddonTrial.patience {
            fault = "has run for \(AddonTrial.patience / 60) minutes without being ready"
        } else {
            fault = nil
        }
        culprit = (failing ?? all.first { $0["ready"] != .bool(true) })?["name"]?.string
        works = ready.map { crashed.isEmpty || $0 >= AddonTrial.settling } ?? false
        let isStarting = ready == nil && running == nil && crashed.isEmpty
        isSlow = leaving ?? (isStarting ? now - created : 0) > AddonTrial.patience
    }
}

extension JSONValue {
    /// A Node that is not ready by its own word is not dead, and a bad pod network may be the cause.
    fileprivate var isLiveNode: Bool { ["True", "False"].contains(readyCondition?["status"]?.string) }
}
