// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Eviction
import FoundationEssentials
import KubeAPI
import Machines

/// Finds pods and endpoints that the API still shows as they were before a reboot, a restore or a recovery.
struct StaleStatuses: Sendable {
    /// For how many seconds after such an event a node is asked; its kubelet corrects the API within a minute.
    private static let window: TimeInterval = 300
    /// How many nodes are asked, since a restore concerns all of them; those with the cluster's DNS come first.
    private static let nodeLimit = 32
    /// kube-proxy writes its rules once a second, and the API's times lack the fraction of a second.
    private static let proxyDelay: TimeInterval = 2.5

    let cluster: ResolvedCluster
    let observation: ClusterObservation
    let api: any KubernetesAPI
    /// When the record of etcd's main cluster was last written, as it is at the end of a restore.
    let etcdChanged: Date?
    let clock: any Clock<Duration>

    func problems() async throws -> [ValidationReport.Problem] {
        let survivors = survivors()
        guard !survivors.isEmpty || !orphans.isEmpty else { return [] }
        let hasDNS = Set(survivors.filter { $0.value.pods.contains(where: DNSPlacement.isReplica) }.keys)
        let doubted = survivors.filter { _, node in node.pods.contains { Self.claims($0, before: node.since) } }
        let asked = doubted.sorted {
            (hasDNS.contains($0.key) ? 0 : 1, $0.key) < (hasDNS.contains($1.key) ? 0 : 1, $1.key)
        }
        let problems = await withTaskGroup(of: ValidationReport.Problem?.self) { group in
            for (name, node) in asked.prefix(Self.nodeLimit) {
                group.addTask { await problem(on: name, node.pods.filter { Self.claims($0, before: node.since) }) }
            }
            return await group.reduce(into: []) { $0 += [$1].compactMap(\.self) }
        }
        guard problems.isEmpty else { return problems.sorted { $0.name < $1.name } }
        return try await endpointProblems(of: survivors.values.flatMap(\.pods))
    }

    private var alive: Set<String> { Set(observation.observedNodes.filter(\.isAlive).map(\.row.name)) }

    /// By this computer's clock or by the nodes', since either may be wrong.
    private func isRecent(_ time: Date) -> Bool {
        [observation.taken, observation.newestRenewal].contains { now in
            now.map { abs($0.timeIntervalSince(time)) < Self.window } == true
        }
    }

    /// The pods that a backup has just brought back for machines that are gone.
    private var orphans: Set<String> {
        guard etcdChanged.map(isRecent) == true else { return [] }
        let alive = alive
        return Set(observation.pods.filter { $0.podNode.map(alive.contains) == false && $0.isReady }.map(Self.name))
    }

    /// The pods that are older than the recent event of their node, by node; nodes that are not ready are named elsewhere.
    private func survivors() -> [String: (since: Date, pods: [JSONValue])] {
        let alive = alive
        var events: [String: Date] = [:]
        let podsByNode = Dictionary(grouping: observation.pods.filter(\.isLivePod), by: \.podNode)
        for node in observation.nodes ?? [] where alive.contains(node.objectName) {
            let name = node.objectName
            let times = [
                etcdChanged, observation.machinesByName[name]?.launched,
                observation.board.report(of: "nodeup", on: name)?.started,
                Self.time(node.readyCondition?["lastTransitionTime"]),
            ]
            events[name] =
                times.compactMap(\.self).filter(isRecent).max() ?? belatedBoot(of: name, podsByNode[name] ?? [])
        }
        guard !events.isEmpty else { return [:] }
        return observation.pods.reduce(into: [:]) { found, pod in
            guard let node = pod.podNode, let since = events[node], pod.isLivePod,
                let created = Self.time(pod["metadata"]?["creationTimestamp"]), created < since
            else { return }
            found[node, default: (since, [])].pods.append(pod)
        }
    }

    /// The time of a boot after which the node's pods start only now, because the API has been down since.
    private func belatedBoot(of node: String, _ pods: [JSONValue]) -> Date? {
        guard let booted = observation.board.report(of: "nodeup", on: node)?.booted else { return nil }
        let starts = pods.flatMap(Self.runningContainers).compactMap {
            Self.time($0.member(at: "state.running.startedAt"))
        }
        return starts.contains { $0 < booted - 1 } || starts.allSatisfy(isRecent) ? booted : nil
    }

    private func problem(on node: String, _ pods: [JSONValue]) async -> ValidationReport.Problem? {
        let fault: String
        do {
            let running = try await kubeletPods(of: node, at: "runningpods/")
            // Until kubelet has noticed a restore, it knows of containers that were started after the backup.
            let known = try await kubeletPods(of: node, at: "pods")
            // From then on, it repeats the API's old status for up to ten seconds.
            let booted =
                etcdChanged.map(isRecent) == true ? observation.board.report(of: "nodeup", on: node)?.booted : nil
            let stale = pods.filter { pod in
                if let booted, Self.claims(pod, before: booted - 1) { return true }
                let name = Self.name(of: pod)
                let containers = Set(
                    (running[name]?["spec"]?["containers"]?.array ?? []).compactMap { $0["name"]?.string }
                )
                let claimed = Self.runningContainers(of: pod)
                let ids = Set(claimed.compactMap { $0["containerID"]?.string })
                let knownIDs = Set(
                    known[name].map(Self.runningContainers)?.compactMap { $0["containerID"]?.string } ?? []
                )
                return !containers.isSuperset(of: claimed.compactMap { $0["name"]?.string })
                    || !knownIDs.isEmpty && !knownIDs.isSuperset(of: ids)
            }
            guard !stale.isEmpty else { return nil }
            fault = "the API still shows an earlier status of \(TrafficCheck.listing(stale.map(Self.name).sorted()))"
        } catch let error as KubeError where [403, 404, 405].contains(error.code) {
            // kubelet's debugging handlers are switched off, so there is nothing to wait for.
            return nil
        } catch {
            fault = "its kubelet cannot be asked which pods run: \(CommandFailure.reason(of: error))"
        }
        let message = "node \"\(node)\" or etcd has just been started or changed, and \(fault)"
        return .init(kind: "Node", name: node, message: message, unreadyNode: node)
    }

    private func kubeletPods(of node: String, at path: String) async throws -> [String: JSONValue] {
        let pods = try await api.limitingReads(to: observation.patience)
            .items(at: "/api/v1/nodes/\(node)/proxy/\(path)", keeping: ObservedFields.pod)
        return Dictionary(pods.map { (Self.name(of: $0), $0) }) { first, _ in first }
    }

    /// Services lead to pods' former addresses until the controller manager, which first waits for its lease, has caught up.
    private func endpointProblems(of pods: [JSONValue]) async throws -> [ValidationReport.Problem] {
        let version = cluster.servedVersion.minor < 21 ? "v1beta1" : "v1"
        let slices: [JSONValue]
        do {
            slices = try await api.items(
                at: "/apis/discovery.k8s.io/\(version)/endpointslices",
                keeping: ObservedFields.endpointSlice
            )
        } catch let error as KubeError where error.code == 404 {
            // Between two minor releases, the API server may not serve that version yet.
            return []
        }
        let byName = Dictionary(pods.map { (Self.name(of: $0), $0) }) { first, _ in first }
        let orphans = orphans
        var stale: Set<String> = []
        var written = Date.distantPast
        var unlisted = Set(pods.filter { DNSPlacement.isReplica($0) && $0.isReady }.map(Self.name))
        for slice in slices {
            let labels = slice["metadata"]?["labels"]
            guard labels?["endpointslice.kubernetes.io/managed-by"] == "endpointslice-controller.k8s.io" else {
                continue
            }
            let namespace = slice["metadata"]?["namespace"]?.string ?? ""
            for endpoint in slice["endpoints"]?.array ?? [] {
                let name = "\(namespace)/\(endpoint["targetRef"]?["name"]?.string ?? "")"
                unlisted.remove(name)
                if byName[name] != nil { written = max(written, Self.lastWrite(of: slice)) }
                guard Self.isStale(endpoint, of: byName[name], isOrphan: orphans.contains(name)) else { continue }
                stale.insert("\(namespace)/\(labels?["kubernetes.io/service-name"]?.string ?? "")")
            }
        }
        if !unlisted.isEmpty { stale.insert("kube-system/kube-dns") }
        let lag = min(Self.proxyDelay, Self.proxyDelay - observation.taken.timeIntervalSince(written))
        if stale.isEmpty, lag > 0, observation.patience == nil { try await clock.sleep(for: .seconds(lag)) }
        return stale.sorted().map { service in
            let message =
                "Service \"\(service)\" does not lead to its pods as they are now; if this lasts, check that"
                + " kube-controller-manager runs"
            return .init(kind: "Service", name: service, message: message)
        }
    }

    private static func lastWrite(of object: JSONValue) -> Date {
        (object["metadata"]?["managedFields"]?.array ?? []).compactMap { time($0["time"]) }.max() ?? .distantPast
    }

    private static func isStale(_ endpoint: JSONValue, of pod: JSONValue?, isOrphan: Bool) -> Bool {
        let isServing = (endpoint["conditions"]?["serving"] ?? endpoint["conditions"]?["ready"]) != .bool(false)
        guard let pod else { return isOrphan && isServing }
        guard isServing else { return pod.isReady }
        let addresses = (pod["status"]?["podIPs"]?.array ?? []).compactMap { $0["ip"] }
        return !(endpoint["addresses"]?.array ?? []).allSatisfy(addresses.contains)
    }

    /// Whether the API shows a container of the pod as running since before a time.
    private static func claims(_ pod: JSONValue, before time: Date) -> Bool {
        runningContainers(of: pod).contains { Self.time($0.member(at: "state.running.startedAt")) ?? time < time }
    }

    private static func runningContainers(of pod: JSONValue) -> [JSONValue] {
        (pod["status"]?["containerStatuses"]?.array ?? []).filter { $0["state"]?["running"]?.object != nil }
    }

    private static func name(of pod: JSONValue) -> String {
        "\(pod["metadata"]?["namespace"]?.string ?? "")/\(pod.objectName)"
    }

    private static func time(_ value: JSONValue?) -> Date? {
        value?.string.flatMap { try? Date($0, strategy: .iso8601) }
    }
}
