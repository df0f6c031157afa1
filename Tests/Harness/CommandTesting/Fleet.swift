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
import StateStore
import Testing

@testable import ClusterState
@testable import Etcd
@testable import LocalProvider

/// Simulated machines with their agents, and the Kubernetes on them; time passes in ticks.
///
/// It runs a deployment with a disruption budget, and records an issue for whatever would hurt it or etcd.
/// As in Kubernetes, an evicted pod takes time to end, and a dead kubelet never confirms that.
actor Fleet: MachineControl {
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
        /// Whether nodeup says that a machine has passed its probes once.
        var reportsFirstPass = true
        /// The ticks of their trials after which the kubelets of some machines die.
        var deaths: [String: Int] = [:]
        /// Whether the CLI is killed once it has cordoned a node during a trial.
        var killsAtEarlyDrain = false
        /// The machines that report a broken path after whatever they do.
        var cutOff: Set<String> = []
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
    nonisolated let api = TestKube()
    private let repository: ClusterRepository
    private let now: Date
    private(set) var machines: [String: Machine] = [:]
    private var replicas = 3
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
    private var outage: Outage?
    private var struck: Set<String> = []
    /// Whether the test has asked for machines to be deleted under their pods.
    private var allowsUndrained = false
    /// What protokube's live check finds.
    private var survey = JSONValue.null

    init(_ repository: ClusterRepository, now: Date) {
        (self.repository, self.now) = (repository, now)
        var hooks = TestKube.Hooks()
        hooks.before = { [weak self] in try await self?.admit($0) }
        hooks.after = { [weak self] in await self?.notice($0) }
        hooks.proxy = { [weak self] path in
            guard let self, path.hasSuffix("/proxy/control-planes") else { return .null }
            return await self.survey
        }
        hooks.text = { "served at \($0)\n" }
        api.hooks = hooks
        api.require(available: 2, withLabel: "app", "web")
    }

    // MARK: Tests' controls

    func kill(after changes: Int) { (changesLeft, isKilled) = (changes, false) }
    func addBalancer() { api["services"] = [["spec": ["type": "LoadBalancer"]]] }
    func require(available: Int) { api.require(available: available, withLabel: "app", "web") }
    func pretend(_ machine: String, hasImage image: String) { machines[machine]?.found.launchDigest[.image] = image }
    func pretend(system: TestSystem?) { api.system = system }
    func pretend(volumes: [JSONValue]) { api["persistentvolumes"] = volumes }
    func pretend(storageClasses: [JSONValue]) { api["storageclasses"] = storageClasses }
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
        api.edit("pods") { $0.removeAll(where: \.isLivePod) }
        try await tick()
    }
    func removePods() {
        replicas = 0
        api.edit("pods") { $0.removeAll(where: \.isLivePod) }
    }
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
    private func admit(_ request: TestKube.Request) throws {
        let (method, path) = (request.method, request.path)
        try admit(isChange: method != "GET")
        switch outage {
        case .away: throw FetchError(.transient, code: "refused", "\(method) \(path): connection refused")
        case .once(let status) where struck.insert(method + path).inserted:
            throw request.refusal(status, "", "status \(status)")
        default: break
        }
        if method == "GET", path == silentPath { throw Failure(.transient, code: "timeout", "no answer") }
        #expect(TestKube.serves(path) || path == "/metrics", "the API has no path \(path)")
        for node in api.nodes where node.isReady != isReady(node.objectName, Node(node)) {
            edit(node.objectName) { _ in }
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
        let dead = Set(machines.filter(\.value.isDead).keys)
        api.edit("pods") { $0.removeAll { !$0.isLivePod && !dead.contains($0.podNode ?? "") } }
        for (name, node) in nodes
        where node.annotations[NodeAnnotation.reboot]?.string == "\(machines[name]?.boot ?? -1)" { reboot(name) }
        for (name, machine) in machines.sorted(by: { $0.key < $1.key }) {
            guard let run = machine.run else { continue }
            machines[name]?.run = run.ticks > 1 ? (run.ticks - 1, run.isAttended) : nil
            if run.ticks == 1 { try await nodeup(on: name, isAttended: run.isAttended) }
        }
        schedule()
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
        if trials.cutOff.contains(name) {
            return HealthReport(
                .failed,
                reasons: [AgentFailure(code: AgentFailure.pathCode, message: "packets are lost")]
            )
        }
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
        edit(name) { node in
            if node.boot != machine.boot { (node.boot, node.needsReboot) = (machine.boot, false) }
        }
        for agent in machine.found.role == .node ? ["nodeup"] : ["nodeup", "protokube"] {
            let failure = isBroken ? AgentFailure(code: "kubelet-unhealthy", message: "kubelet exits") : nil
            var status = AgentStatus.sample(name, isBroken ? .failed : .converged, agent: agent, failure: failure)
            (status.instanceGroup, status.generation) = (machine.found.instanceGroup, generation.number)
            (status.role, status.started, status.updated) = (machine.found.role, now, now)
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
        let isUsed = webPods.contains { $0.podNode == name }
        #expect(allowsUndrained || !works || !isUsed, "\(name) was deleted under its pods")
        api.edit("pods") { $0.removeAll { $0.podNode == name } }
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

    var nodes: [String: Node] { Dictionary(uniqueKeysWithValues: api.nodes.map { ($0.objectName, Node($0)) }) }

    /// The nodes of the deployment's pods; `nil` for a pod that is not running yet.
    var pods: [String?] {
        let live = webPods.filter(\.isLivePod)
        return (0..<replicas).map { index in live.first { $0.objectName.hasPrefix("web-\(index)") }?.podNode }
    }

    private var webPods: [JSONValue] { api.pods.filter { $0.objectName.hasPrefix("web-") } }

    /// Changes a Node, or registers it.
    func edit(_ name: String, _ body: (inout Node) -> Void) {
        api.edit("nodes") { nodes in
            var node = nodes.first { $0.objectName == name }.map { Node($0) } ?? Node()
            body(&node)
            nodes.removeAll { $0.objectName == name }
            nodes.append(node.object(named: name, isReady: isReady(name, node)))
            nodes.sort { $0.objectName < $1.objectName }
        }
    }

    /// As in Kubernetes, the Node of a machine that has just been deleted still says that it is ready.
    private func isReady(_ name: String, _ node: Node) -> Bool {
        machines[name].map { $0.isReady || $0.boot != node.boot } ?? true
    }

    /// Starts the deployment's missing pods, and a DaemonSet's pod on each node.
    private func schedule() {
        func start(_ name: String, on node: String, _ metadata: JSONValue) {
            var pod: JSONValue = ["metadata": metadata, "spec": ["nodeName": .string(node)]]
            pod["metadata"]?["name"] = .string(name)
            pod["metadata"]?["namespace"] = "default"
            api.edit("pods") { $0.append(pod) }
        }
        let (nodes, names) = (self.nodes, Set(api.pods.map(\.objectName)))
        for node in nodes.keys.sorted() where machines[node] != nil && !names.contains("agent-\(node)") {
            start("agent-\(node)", on: node, ["ownerReferences": [["kind": "DaemonSet"]]])
        }
        let free = nodes.filter { !$1.isCordoned && machines[$0]?.isReady == true && machines[$0]?.found.role == .node }
        let web: JSONValue = ["labels": ["app": "web"], "ownerReferences": [["kind": "ReplicaSet"]]]
        var pods = pods
        for index in pods.indices where pods[index] == nil {
            let node = free.keys.sorted().min { a, b in pods.count { $0 == a } < pods.count { $0 == b } }
            guard let node else { return }
            pods[index] = node
            let name = "web-\(index)"
            start(names.contains(name) ? "\(name)-\(ticks)" : name, on: node, web)
        }
    }

    private func notice(_ request: TestKube.Request) {
        guard request.method == "PATCH", request.path.hasPrefix("/api/v1/nodes/") else { return }
        let name = String(request.path.trimmingPrefix("/api/v1/nodes/"))
        if request.body.isCordoned, isAnotherOnTrial(than: name) {
            drainedEarly.append(name)
            if trials.killsAtEarlyDrain { changesLeft = 0 }
        }
        mostCordoned = max(mostCordoned, api.nodes.count { $0.isCordoned })
    }
}

extension Fleet.Node {
    private static let role = "node-role.kubernetes.io/control-plane"

    fileprivate init(_ object: JSONValue) {
        self.init(
            boot: object.bootID.flatMap { Int($0) } ?? 0,
            isCordoned: object.isCordoned,
            needsReboot: object.needsReboot,
            annotations: object["metadata"]?["annotations"]?.object ?? [:],
            labels: (object["metadata"]?["labels"]?.object ?? [:]).filter { $0.key != Self.role }
        )
    }

    fileprivate func object(named name: String, isReady: Bool) -> JSONValue {
        var labels = labels
        if name.hasPrefix("control-plane") { labels[Self.role] = "" }
        return [
            "metadata": ["name": .string(name), "labels": .object(labels), "annotations": .object(annotations)],
            "spec": ["unschedulable": .bool(isCordoned)],
            "status": [
                "conditions": [
                    ["type": "Ready", "status": isReady ? "True" : "False"],
                    ["type": "RebootRequired", "status": needsReboot ? "True" : "False"],
                ],
                "nodeInfo": ["bootID": .string("\(boot)")],
            ],
        ]
    }
}
