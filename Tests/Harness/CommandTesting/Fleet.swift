// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import EtcdManager
import Foundation
import HTTP
import KubeAPI
import NodeBuilders
import Operations
import StateStore
import Testing

@testable import ClusterState
@testable import LocalProvider
@testable import TurnTesting

/// Simulated machines with their agents, and the Kubernetes on them; time passes in ticks.
///
/// It runs a deployment with a disruption budget, and records an issue for whatever would hurt it or etcd.
/// As in Kubernetes, an evicted pod takes time to end, a dead kubelet never confirms that, and what does not exist is refused.
actor Fleet: MachineControl, KubernetesAPI {
    struct Killed: Error {}

    struct Machine {
        var found: CloudInventory.Machine
        var boot: Int
        var config: NodeConfig?
        /// The ticks until nodeup has run, and whether an operator has started it.
        var run: (ticks: Int, isAttended: Bool)?
        var isReady = false
        /// The ticks until its trial has a verdict.
        var trialLeft = 0
        var isDead = false

        var isOnTrial: Bool { trialLeft > 0 || isDead }
    }

    /// How workers prove themselves after a boot or a change.
    struct Trials {
        var ticks = 0
        /// Whether nodeup says that a machine has passed its probes once, which released ones do not.
        var reportsFirstPass = true
        /// The ticks of their trials after which the kubelets of some machines die.
        var deaths: [String: Int] = [:]
        /// Whether the CLI is killed once it has cordoned a node during a trial.
        var killsAtEarlyDrain = false
    }

    struct Node {
        var boot = 0
        var isCordoned = false
        var needsReboot = false
        var annotations: [String: JSONValue] = [:]
        var labels: [String: JSONValue] = [:]
    }

    /// How the API fails.
    enum Outage {
        /// No request gets a connection.
        case away
        /// The first request for each path gets this status.
        case once(Int)
    }

    static let cluster = "demo.example.com"
    static let bootTicks = 3
    nonisolated let name = "local"
    nonisolated let leases = FakeTurnAPI()
    private let repository: ClusterRepository
    private let now: Date
    private(set) var machines: [String: Machine] = [:]
    private(set) var nodes: [String: Node] = [:]
    /// The nodes of the deployment's pods; `nil` for a pod that is not running yet.
    private(set) var pods: [String?] = [nil, nil, nil]
    /// The nodes of the evicted pods that have yet to end.
    private var terminating: [String] = []
    private var minAvailable = 2
    /// What has been done to machines, such as `delete nodes-1`.
    private(set) var log: [String] = []
    private(set) var ticks = 0
    /// The most machines that there have been at a time.
    private(set) var peak = 0
    /// How many more changes the CLI makes before it is killed.
    private var changesLeft = Int.max
    private(set) var isKilled = false
    private var trials = Trials()
    /// The nodes that were cordoned while another machine was on trial.
    private(set) var drainedEarly: [String] = []
    /// The machines that were deleted, rebooted or updated while another was on trial.
    private(set) var disturbedEarly: [String] = []
    /// The most nodes that have been cordoned at a time.
    private(set) var mostCordoned = 0
    private var silentPath: String?
    private var boots = 0
    private var followed: Int?
    private var system: TestSystem?
    private var outage: Outage?
    private var struck: Set<String> = []
    /// Whether the test has asked for machines to be deleted under their pods.
    private var allowsUndrained = false
    private var volumes: [JSONValue] = []
    private var storageClasses: [JSONValue] = []
    private var services: [JSONValue] = []
    /// What protokube's live check finds.
    private var survey = JSONValue.null

    init(_ repository: ClusterRepository, now: Date) { (self.repository, self.now) = (repository, now) }

    // MARK: Tests' controls

    func kill(after changes: Int) { (changesLeft, isKilled) = (changes, false) }
    func addBalancer() { services = [["spec": ["type": "LoadBalancer"]]] }
    func require(available: Int) { minAvailable = available }
    func edit(_ node: String, _ body: (inout Node) -> Void) { body(&nodes[node, default: Node()]) }
    func pretend(_ machine: String, hasImage image: String) { machines[machine]?.found.launchDigest[.image] = image }
    func pretend(system: TestSystem?) { self.system = system }
    func pretend(volumes: [JSONValue]) { self.volumes = volumes }
    func pretend(storageClasses: [JSONValue]) { self.storageClasses = storageClasses }
    func pretend(outage: Outage?) { (self.outage, struck) = (outage, []) }
    func allowUndrainedDeletion() { allowsUndrained = true }
    /// Ends a machine's kubelet for good, while the cloud calls it running.
    func crash(_ name: String) { (machines[name]!.isDead, machines[name]!.isReady) = (true, false) }
    func pretend(noAnswerFor path: String) { silentPath = path }
    func pretend(survey: JSONValue) { self.survey = survey }
    func pretend(trials: Trials) { self.trials = trials }
    /// Has the pods scheduled anew once all machines that have been launched are ready.
    func spreadPods() async throws {
        for _ in 0...Self.bootTicks { try await tick() }
        pods = pods.map { _ in nil }
        try await tick()
    }
    func removePods() { pods = [] }
    func clearLog() { log = [] }

    /// Stops the machines that are on trial, which then report no verdict.
    func freezeTrials() {
        for (name, machine) in machines where machine.isOnTrial {
            machines[name]?.isReady = false
            machines[name]?.trialLeft = .max / 2
        }
    }

    /// Every request of the CLI passes here.
    func admit(isChange: Bool) throws {
        if isChange { changesLeft -= 1 }
        if changesLeft < 0 { isKilled = true }
        if isKilled { throw Killed() }
    }

    /// A store as the CLI has it, which cannot use it any more once it is killed.
    nonisolated func mortal(_ store: any StateStore) -> any StateStore {
        HookedStore(base: store, before: { try await self.admit(isChange: $0.isChange) })
    }

    /// Every request to the API passes here.
    private func admit(_ method: String, _ path: String) throws {
        try admit(isChange: method != "GET")
        switch outage {
        case .away: throw FetchError(.transient, code: "refused", "\(method) \(path): connection refused")
        case .once(let status) where struck.insert(method + path).inserted:
            throw KubeError(code: status, reason: "", message: "\(method) \(path): status \(status)")
        default: break
        }
    }

    /// Has the machines' timers find a new generation.
    func follow() async throws {
        let head = try await repository.generations(of: Self.cluster).head()?.head.generation
        guard exchange(&followed, with: head) != head else { return }
        for name in machines.keys where machines[name]?.run == nil { machines[name]?.run = (1, false) }
    }

    func tick() async throws {
        ticks += 1
        advanceTrials()
        terminating.removeAll { machines[$0]?.isDead != true }
        for (name, node) in nodes
        where node.annotations[NodeAnnotation.reboot]?.string == "\(machines[name]?.boot ?? -1)" { reboot(name) }
        for (name, machine) in machines.sorted(by: { $0.key < $1.key }) {
            guard let run = machine.run else { continue }
            machines[name]?.run = run.ticks > 1 ? (run.ticks - 1, run.isAttended) : nil
            if run.ticks == 1 { try await nodeup(on: name, isAttended: run.isAttended) }
        }
        let free = nodes.filter { !$1.isCordoned && machines[$0]?.isReady == true && machines[$0]?.found.role == .node }
        for index in pods.indices where pods[index] == nil {
            pods[index] = free.keys.sorted().min { a, b in pods.count { $0 == a } < pods.count { $0 == b } }
        }
    }

    private func advanceTrials() {
        for (name, machine) in machines where machine.trialLeft > 0 {
            var next = machine
            next.trialLeft -= 1
            if trials.deaths[name] == trials.ticks - next.trialLeft {
                next.isDead = true
                next.isReady = false
            }
            // The run reports the verdict.
            if next.trialLeft == 0, next.run == nil { next.run = (1, false) }
            machines[name] = next
        }
    }

    private func isAnotherOnTrial(than name: String) -> Bool {
        machines.contains { $0.key != name && $0.value.isOnTrial }
    }

    private func health(of name: String) -> HealthReport? {
        guard trials.ticks > 0, let machine = machines[name] else { return nil }
        if machine.trialLeft > 0 {
            var report = HealthReport(.unknown)
            if trials.reportsFirstPass, !machine.isDead { report.hasPassedOnce = true }
            return report
        }
        let fault = AgentFailure(code: "kubelet-unhealthy", message: "kubelet does not stay up")
        return machine.isDead ? HealthReport(.failed, reasons: [fault]) : HealthReport(.passed)
    }

    private func reboot(_ name: String) {
        if isAnotherOnTrial(than: name) { disturbedEarly.append(name) }
        #expect(!pods.contains(name) && machines.values.allSatisfy { $0.isReady }, "\(name) could not be spared")
        boots += 1
        machines[name]?.boot = boots
        machines[name]?.isReady = false
        machines[name]?.run = (Self.bootTicks, false)
        log.append("reboot \(name)")
    }

    private func nodeup(on name: String, isAttended: Bool) async throws {
        guard let machine = machines[name] else { return }
        let generation = try await repository.generations(of: Self.cluster).current()
        let config = try await NodeConfig("nodes/\(machine.found.instanceGroup).json", in: generation)
        if let old = machine.config, let change = DisruptiveChange(from: old, to: config) {
            guard case .drain = change, isAttended else { return }
            #expect(!pods.contains(name), "\(name) was updated under its pods")
            if isAnotherOnTrial(than: name) { disturbedEarly.append(name) }
        }
        let isBroken = config.flags["kubelet"]?["feature-gates"] != nil
        if machine.config != nil, machine.config != config { log.append("apply \(name)") }
        (machines[name]!.config, machines[name]!.isReady) = (config, !isBroken && !machine.isDead)
        if machine.found.role == .node, machine.config != config || nodes[name]?.boot != machine.boot {
            machines[name]?.trialLeft = trials.ticks
        }
        if nodes[name]?.boot != machine.boot { nodes[name]?.needsReboot = false }
        nodes[name, default: Node()].boot = machine.boot
        for agent in machine.found.role == .node ? ["nodeup"] : ["nodeup", "protokube"] {
            let failure = isBroken ? AgentFailure(code: "kubelet-unhealthy", message: "kubelet exits") : nil
            var status = AgentStatus.sample(name, isBroken ? .failed : .converged, agent: agent, failure: failure)
            (status.instanceGroup, status.generation) = (machine.found.instanceGroup, generation.number)
            (status.role, status.started, status.updated) = (machine.found.role, now, now)
            status.looksForGenerations = true
            status.featureLevel = FeatureLevel.current
            if agent == "nodeup" { status.programDigest = config.ownNodeup?.sha256 }
            if agent == "nodeup" { status.health = health(of: name) }
            if isBroken { status.workingGenerations = [1] }
            let key = try ClusterLayout(clusterName: Self.cluster).status(of: agent, on: name)
            try await repository.store.write(try status.encoded(), to: key, when: .always)
        }
        for etcd in EtcdClusterConfig.names where machine.found.role == .controlPlane {
            let registers = EtcdPlace(Self.cluster, etcd, in: repository.store).registers
            let member = String(machine.found.instanceGroup.suffix(1))
            guard let held = try await registers.read(.report(of: member)) else { continue }
            var report = held.value
            (report.machine, report.isRunning) = (name, true)
            try await registers.write(report, to: .report(of: member), replacing: held.version)
        }
    }

    // MARK: The cloud

    func snapshot(of clusterName: String) throws -> any CloudSnapshot {
        try admit(isChange: false)
        return TestCloud.Snapshot(machines: machines.values.map(\.found).sorted { $0.name < $1.name }, isReal: true)
    }

    func prepare(_ desired: DesiredCloud) async throws -> [String: String] {
        var desired = desired
        // The others would be made for real.
        desired.machines.removeAll { $0.image?.hasPrefix("/") != true }
        if desired.machines.isEmpty { return [:] }
        var cloud = LocalCloud()
        cloud.tools = []
        return try await cloud.prepare(desired)
    }

    func apply(_ desired: DesiredCloud, approved: [PlanEntry], progress: @Sendable (PlanEntry) -> Void) throws {
        for change in TestCloud.Snapshot(machines: machines.values.map(\.found), isReal: true).plan(desired) {
            #expect(approved.contains(change), "\(change) was not planned")
            progress(change)
            guard let wanted = desired.machines.first(where: { $0.name == change.name }) else {
                try deleteMachine(change.name, of: desired.clusterName)
                continue
            }
            try admit(isChange: true)
            var found = CloudInventory.Machine(
                name: wanted.name,
                instanceGroup: wanted.instanceGroup,
                role: wanted.role,
                zone: wanted.zone,
                address: wanted.formerAddress ?? "10.64.0.\(boots + 10)",
                state: "running"
            )
            found.launchDigest = wanted.launchDigest
            boot(found)
        }
    }

    /// Takes over the machines that another cloud has launched and deleted.
    func adopt(_ existing: [CloudInventory.Machine]) {
        for name in Set(machines.keys).subtracting(existing.map(\.name)).sorted() { destroy(name) }
        for found in existing where machines[found.name] == nil { boot(found) }
    }

    private func boot(_ found: CloudInventory.Machine) {
        boots += 1
        machines[found.name] = Machine(found: found, boot: boots, run: (Self.bootTicks, false))
        log.append("launch \(found.name)")
        peak = max(peak, machines.count)
    }

    func deleteMachine(_ name: String, of clusterName: String) throws {
        try admit(isChange: true)
        destroy(name)
    }

    private func destroy(_ name: String) {
        if isAnotherOnTrial(than: name) { disturbedEarly.append(name) }
        let works = machines[name].map { !$0.isDead && $0.found.state == "running" } ?? false
        #expect(allowsUndrained || !works || !(pods + terminating).contains(name), "\(name) was deleted under its pods")
        pods = pods.map { $0 == name ? nil : $0 }
        terminating.removeAll { $0 == name }
        if machines.removeValue(forKey: name)?.found.role == .controlPlane {
            let others = machines.values.filter { $0.found.role == .controlPlane }
            #expect(others.count != 1 && others.allSatisfy(\.isReady), "\(name) was needed for the quorum")
        }
        log.append("delete \(name)")
    }

    func execute(_ arguments: [String], in name: String, of clusterName: String) throws -> Execution {
        try admit(isChange: true)
        let isAttended = arguments.suffix(2) == ["nodeup", "apply"]
        if machines[name]?.run == nil || isAttended { machines[name]?.run = (1, isAttended) }
        return Execution(status: 0)
    }

    func delete(_ clusterName: String, progress: @Sendable (PlanEntry) -> Void) { machines = [:] }
    func stop(machine: String, of clusterName: String) { machines[machine]?.found.state = "stopped" }
    func start(machine: String, of clusterName: String) { machines[machine]?.found.state = "running" }
    func console(of machine: String, of clusterName: String) -> [UInt8] { [] }

    // MARK: Kubernetes

    func get(_ path: String) throws -> JSONValue {
        try admit("GET", path)
        if path == silentPath { throw Failure(.transient, code: "timeout", "no answer") }
        if TestSystem.serves(path) { return (system ?? TestSystem(nodes: nodes.keys.sorted())).list(at: path) }
        if path == "/api/v1/persistentvolumes" { return ["items": .array(volumes)] }
        if path == "/apis/storage.k8s.io/v1/storageclasses" { return ["items": .array(storageClasses)] }
        if let name = path.split(separator: "/api/v1/nodes?fieldSelector=metadata.name%3D").first, name != path {
            return ["items": .array(nodes.keys.filter { $0 == name }.map(node))]
        }
        if path == "/api/v1/services" { return ["items": .array(services)] }
        if path == "/version" { return ["gitVersion": "v1.20.2"] }
        if path == "/api/v1/nodes" { return ["items": .array(nodes.keys.sorted().map(node))] }
        if path.contains("/kube-system/leases/") { return try leases.object(at: path) ?? .null }
        if path.hasSuffix("/proxy/control-planes") { return survey }
        if path.hasPrefix("/api/v1/nodes?labelSelector") {
            return ["items": .array(nodes.keys.sorted().map(node).filter(\.isControlPlane))]
        }
        if path.hasPrefix("/api/v1/nodes/") { return node(String(path.dropFirst(14))) }
        guard let name = path.split(separator: "nodeName%3D").dropFirst().first else {
            guard Self.emptyLists.contains(where: { path.prefix { $0 != "?" }.hasSuffix("/\($0)") }) else {
                Issue.record("the API has no path \(path)")
                return .null
            }
            return ["items": []]
        }
        let ending = terminating.filter { $0 == name }.map { _ -> JSONValue in
            ["metadata": ["name": "web-old", "namespace": "default", "deletionTimestamp": "2023-11-14T22:13:20Z"]]
        }
        let own = pods.indices.filter { pods[$0] == String(name) }.map { index -> JSONValue in
            ["metadata": ["name": .string("web-\(index)"), "namespace": "default"]]
        }
        let daemon: JSONValue = ["metadata": ["name": "agent", "ownerReferences": [["kind": "DaemonSet"]]]]
        return ["items": .array(own + ending + [daemon])]
    }

    /// The kinds of which the cluster has no object.
    private static let emptyLists = [
        "apiservices", "configmaps", "ingresses", "leases", "mutatingwebhookconfigurations", "namespaces",
        "networkpolicies",
        "persistentvolumeclaims", "pods", "resourcequotas", "secrets", "validatingadmissionpolicybindings",
        "validatingwebhookconfigurations",
        "volumeattachments",
    ]

    func text(at path: String) -> String { "served at \(path)\n" }

    /// As in Kubernetes, the Node of a machine that has just been deleted still says that it is ready.
    private func node(_ name: String) -> JSONValue {
        guard let node = nodes[name] else { return .null }
        let isReady = machines[name].map { $0.isReady || $0.boot != node.boot } ?? true
        var labels = node.labels
        if name.hasPrefix("control-plane") { labels["node-role.kubernetes.io/control-plane"] = "" }
        return [
            "metadata": ["name": .string(name), "labels": .object(labels), "annotations": .object(node.annotations)],
            "spec": ["unschedulable": .bool(node.isCordoned)],
            "status": [
                "conditions": [
                    ["type": "Ready", "status": isReady ? "True" : "False"],
                    ["type": "RebootRequired", "status": node.needsReboot ? "True" : "False"],
                ],
                "nodeInfo": ["bootID": .string("\(node.boot)")],
            ],
        ]
    }

    func merge(_ patch: JSONValue, into path: String) throws {
        try admit("PATCH", path)
        if path.contains("/leases/") { return try leases.patch(path, with: patch) }
        // The doorbell's ConfigMap.
        guard path.hasPrefix("/api/v1/nodes/") else { return }
        let name = String(path.dropFirst(14))
        guard nodes[name] != nil else { throw KubeError(code: 404, reason: "NotFound", message: "PATCH \(path)") }
        if let value = patch["spec"]?["unschedulable"] { nodes[name]?.isCordoned = value == .bool(true) }
        if patch["spec"]?["unschedulable"] == JSONValue.bool(true), isAnotherOnTrial(than: name) {
            drainedEarly.append(name)
            if trials.killsAtEarlyDrain { changesLeft = 0 }
        }
        mostCordoned = max(mostCordoned, nodes.values.count { $0.isCordoned })
        for (key, value) in patch["metadata"]?["annotations"]?.object ?? [:] {
            nodes[name]?.annotations[key] = value == .null ? .none : .some(value)
        }
        for (key, value) in patch["metadata"]?["labels"]?.object ?? [:] {
            nodes[name]?.labels[key] = value == .null ? .none : .some(value)
        }
    }

    func create(_ object: JSONValue, in path: String) throws {
        try admit("POST", path)
        if path.hasSuffix("/leases") { return try leases.post(object, to: path) }
        let index = try #require(object["metadata"]?["name"]?.string?.last?.wholeNumberValue)
        guard let node = pods[index] else { throw KubeError(code: 404, reason: "NotFound", message: "POST \(path)") }
        guard pods.count(where: { $0 != nil }) > minAvailable else {
            let message = "POST \(path): The disruption budget web needs \(minAvailable) healthy pods"
            throw KubeError(code: 429, reason: "TooManyRequests", message: message)
        }
        pods[index] = nil
        terminating.append(node)
    }

    func delete(_ path: String) throws {
        try admit("DELETE", path)
        nodes[String(path.dropFirst(14))] = nil
    }
}
