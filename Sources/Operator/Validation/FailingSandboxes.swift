// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import FoundationEssentials
import KubeAPI
import Machines
import NodeAPI

/// Finds the nodes on which new pods get no network, and the pods that get no sandbox for a reason of their own.
///
/// The pods say whether it lasts, and the events only say why: an event stays for an hour, and after 25 of them kubelet
/// sends only one in five minutes.
struct FailingSandboxes {
    /// For how many seconds sandboxes may fail, as they do until a network's agent has started.
    private static let patience: TimeInterval = 60
    /// How many pods get a warning each.
    private static let warningLimit = 10

    /// - Source: `RunPodSandbox` of containerd's CRI plugin, and of dockershim.
    private static let networkWords = [
        "failed to setup network for sandbox", "failed to create network namespace", "\" network for pod",
    ]
    /// These steps do something only for a pod that asks for a host port or a bandwidth.
    private static let ownWords = [
        "pod bandwidth", "type=\"bandwidth\"", "type=\"portmap\"", "unable to setup DNAT", "open hostport",
    ]

    private struct StuckPod {
        let pod: JSONValue
        let node: String
        let first: Date
        let last: Date
        /// kubelet's last message.
        let words: String

        var name: String { "\(pod["metadata"]?["namespace"]?.string ?? "")/\(pod.objectName)" }
    }

    let observation: ClusterObservation
    let api: any KubernetesAPI

    func findings() async throws -> Findings {
        let stuck = try await stuckPods().sorted { $0.name < $1.name }
        guard !stuck.isEmpty else { return Findings() }
        let newest = newestWorkingPods()
        let ofNodes = Dictionary(grouping: stuck.filter { Self.isOfNode($0, newest[$0.node]) }, by: \.node)
        var findings = Findings()
        findings.problems = ofNodes.sorted { $0.key < $1.key }.map { node, pods in
            let message =
                "new pods get no network on \"\(node)\", so \(TrafficCheck.listing(pods.map(\.name))) cannot start;"
                + " kubelet says: \(pods[0].words); check the pod network's agent, and the files in /etc/cni/net.d and"
                + " /var/lib/cni on that machine"
            return .init(kind: "Node", name: node, message: message, unreadyNode: node)
        }
        findings.warnings = stuck.filter { !Self.isOfNode($0, newest[$0.node]) }.prefix(Self.warningLimit).map {
            let message =
                "gets no sandbox on \"\($0.node)\"; kubelet says: \($0.words); check the pod's spec, and what it needs"
                + " of that machine"
            return .init(kind: "Pod", name: $0.name, message: message)
        }
        return findings
    }

    /// A list of events is a scan of etcd, so it is made only if a pod has waited for long.
    private func stuckPods() async throws -> [StuckPod] {
        let waiting = observation.pods.filter(Self.lacksSandbox)
        let names = Set(waiting.compactMap(\.podNode))
        let settled = Set(
            (observation.nodes ?? []).filter { names.contains($0.objectName) && isSettled($0) }.map(\.objectName)
        )
        let overdue = waiting.filter { pod in
            guard let node = pod.podNode, settled.contains(node), let created = Self.creation(of: pod) else {
                return false
            }
            return hasLasted(since: created, on: node)
        }
        guard !overdue.isEmpty else { return [] }
        let failures = try await events("FailedCreatePodSandBox")
        let stuck = overdue.compactMap { pod in
            Self.uid(of: pod).flatMap { failures[$0] }.flatMap { self.stuck(pod, $0) }
        }
        guard !stuck.isEmpty else { return [] }
        // kubelet pulls once the sandbox is there, and leaves the pod's status as it was until it has the image.
        let pulls = try await events("Pulling")
        return stuck.filter { stuck in
            let times = (Self.uid(of: stuck.pod).flatMap { pulls[$0] } ?? []).compactMap {
                Self.time($0["lastTimestamp"])
            }
            return !times.contains { $0 >= stuck.last }
        }
    }

    private func stuck(_ pod: JSONValue, _ events: [JSONValue]) -> StuckPod? {
        guard let node = pod.podNode else { return nil }
        // Pods keep their events over a reboot.
        let booted = observation.board.report(of: "nodeup", on: node)?.booted ?? .distantPast
        let dated = events.compactMap { event in Self.time(event["lastTimestamp"]).map { (event: event, last: $0) } }
            .filter { $0.last >= booted }
        guard let latest = dated.max(by: { $0.last < $1.last }),
            let first = dated.map({ max(booted, Self.time($0.event["firstTimestamp"]) ?? $0.last) }).min(),
            first < latest.last, hasLasted(since: first, on: node)
        else { return nil }
        let words = (latest.event["message"]?.string ?? "").trimmingPrefix("(combined from similar events): ")
            .split(whereSeparator: \.isWhitespace).joined(separator: " ")
        return StuckPod(
            pod: pod,
            node: node,
            first: first,
            last: latest.last,
            words: String(words.prefix(600)).onOneLine
        )
    }

    /// The events with a reason, by the UID of their pod, since a successor may have its name.
    private func events(_ reason: String) async throws -> [String?: [JSONValue]] {
        let path = "/api/v1/events?fieldSelector=reason%3D\(reason)"
        let events = try await api.items(at: path, keeping: ObservedFields.event)
        return Dictionary(grouping: events) { $0["involvedObject"]?["uid"]?.string }
    }

    private func isSettled(_ node: JSONValue) -> Bool {
        ObservedNode(node, in: observation).isAlive
            && node.readinessChanged.map { hasLasted(since: $0, on: node.objectName) } != false
    }

    /// By the node's own clock, which has also dated its events.
    private func hasLasted(since time: Date, on node: String) -> Bool {
        (observation.renewals[node] ?? observation.taken).timeIntervalSince(time) >= Self.patience
    }

    /// When the youngest pod that runs on the pod network was created, by node.
    private func newestWorkingPods() -> [String: Date] {
        observation.pods.reduce(into: [:]) { newest, pod in
            guard let node = pod.podNode, pod["spec"]?["hostNetwork"] != .bool(true),
                Self.states(of: pod).contains(where: { $0["running"]?.object != nil }),
                let created = Self.creation(of: pod)
            else { return }
            newest[node] = max(created, newest[node] ?? created)
        }
    }

    /// Whether any other pod would fail there too, given when the youngest one that works was created.
    private static func isOfNode(_ stuck: StuckPod, _ working: Date?) -> Bool {
        let words = stuck.words
        // Only the annotations that choose a pod's network or address are observed.
        let hasOwnNetwork = stuck.pod["metadata"]?["annotations"]?.object?.isEmpty == false
        guard networkWords.contains(where: { words.contains($0) }), !hasOwnNetwork else { return false }
        // In a full range, a pod may get the address of one that has just ended.
        if words.contains("no IP addresses available") || words.contains("failed to find plugin") { return true }
        return !ownWords.contains { words.contains($0) } && (working ?? .distantPast) <= stuck.first
    }

    private static func lacksSandbox(_ pod: JSONValue) -> Bool {
        guard pod.isLivePod, !pod.isReady else { return false }
        let condition = pod["status"]?["conditions"]?.array?.first { $0["type"] == "PodReadyToStartContainers" }
        if let condition { return condition["status"] == "False" }
        // Before Kubernetes 1.29 only the containers tell. Those that a reboot has ended have the reason `Unknown`.
        return states(of: pod).allSatisfy { state in
            let reason = (state["waiting"] ?? state["terminated"])?["reason"]?.string ?? ""
            return ["ContainerCreating", "PodInitializing", "Unknown"].contains(reason)
        }
    }

    private static func states(of pod: JSONValue) -> [JSONValue] {
        (pod["status"]?["containerStatuses"]?.array ?? []).compactMap { $0["state"] }
            + (pod["status"]?["initContainerStatuses"]?.array ?? []).compactMap { $0["state"] }
            .filter { $0["terminated"]?["reason"] != "Completed" }
    }

    private static func uid(of pod: JSONValue) -> String? { pod["metadata"]?["uid"]?.string }
    private static func creation(of pod: JSONValue) -> Date? { time(pod["metadata"]?["creationTimestamp"]) }

    private static func time(_ value: JSONValue?) -> Date? {
        value?.string.flatMap { try? Date($0, strategy: .iso8601) }
    }
}
