// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import Eviction
import FoundationEssentials
import KubeAPI
import Logging
import NodeAPI
import NodeBuilders
import NodeOS
import Platform
import StateStore
import SystemPackage
import Turns

/// The cluster of this control plane.
struct LiveMaintenanceSite: MaintenanceSite {
    let nodeState: NodeState
    let clusterState: ClusterState
    let api: LocalAPIServer
    /// By etcd cluster.
    let members: [String: EtcdMemberRunner]
    let turn: ControlPlaneTurn
    let cloud: (any InstanceReplacing)?
    let runner: any CommandRunner
    let log: Logger

    var clusterName: String { clusterState.boot.clusterName }
    var now: Date { Date() }
    var turns: any MachineLeases { lease("kopslite-maintenance") }

    private var layout: ClusterLayout { ClusterLayout(clusterName: clusterName) }
    private var store: any StateStore {
        get throws { try clusterState.authenticated(clusterState.open(), with: nodeState) }
    }

    private func lease(_ name: String) -> KubeLeases { KubeLeases(name: name, api: api, now: { Date() }) }

    func nodes() async throws -> [JSONValue] { try await api.nodes() }

    /// The agents have no time zones of their own, and date(1) takes an unknown one for UTC.
    func isOpen(_ window: RebootWindow) async throws -> Bool {
        if let zone = window.timeZone,
            try await nodeState.node.status(of: FilePath("/usr/share/zoneinfo/\(zone)")) == nil
        {
            throw Failure(
                .permanent,
                code: "reboot-time-zone",
                "this machine does not know the time zone \(zone)",
                hint: "use its current name in spec.reboots.timeZone"
            )
        }
        let command = Command("date", ["+%u %H %M"], environment: ["TZ": window.timeZone ?? "UTC0"])
        let result = try await runner.result(of: command)
        let numbers = result.text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
        guard numbers.count == 3 else { throw command.failure(result, code: "reboot-time-zone", .transient) }
        return window.contains(day: numbers[0], minute: numbers[1] * 60 + numbers[2])
    }

    func hasRollingUpdate() async throws -> Bool { try await store.read(layout.rolloutMarker()) != nil }

    func etcdOperation() async throws -> String? {
        for name in members.keys.sorted() {
            let registers = StoreRegisters(layout: layout, etcdCluster: name) { try store }
            guard let record = try await registers.read(.record)?.value else { return "etcd \(name) has no record" }
            if let operation = record.operation { return "etcd \(name) is at the \(operation.text)" }
            if try await registers.read(.command)?.value.isOpen(in: record) == true {
                return "a restore of etcd \(name) is ordered"
            }
        }
        return nil
    }

    func controlPlanes() async throws -> (count: Int, shortfall: String?) {
        let count = try await nodeState.inputs().config.controlPlane?.etcdClusters.map(\.members.count).min() ?? 1
        for (name, runner) in members.sorted(by: { $0.key < $1.key }) {
            guard let health = await runner.health() else {
                return (count, "the members of etcd \(name) are not known")
            }
            if let member = health.members.filter({ !$0.value }).keys.min() {
                return (count, "the member \(member) of etcd \(name) does not serve")
            }
        }
        return (count, try await api.servers() < count ? "not every API server serves" : nil)
    }

    func takeTurn(for node: JSONValue) async throws -> String? {
        let address = node["status"]?["addresses"]?.array?.first { $0["type"] == "InternalIP" }?["address"]?.string
        return try await turn.take(for: .reboot, on: node.objectName, at: address ?? "")?.description
    }

    func drain(_ node: String, _ cordon: RebootCordon) async throws -> String? {
        let client = try await api.client()
        var drain = client.drain(for: cordon.description)
        drain.policy = try await nodeState.drainPolicy()
        guard let obstacle = try await client.advance(drain, of: node, from: clusterState.boot.instance) else {
            return nil
        }
        for pod in try await client.eviction.strandedDNS(on: [node], among: nodes) { try await client.delete(pod) }
        return obstacle
    }

    func orderReboot(of node: String, _ cordon: RebootCordon) async throws {
        try await order(cordon.boot, on: node, cordon)
    }

    func release(_ node: String, _ cordon: RebootCordon) async throws {
        try await order(nil, on: node, cordon)
        try await turn.giveBack(.reboot, on: node)
        try await api.client().drain(for: cordon.description).takeBack(node)
    }

    /// Puts the nodes back into load balancers that somebody has uncordoned during a drain.
    func clearAbandonedDrains() async throws {
        for watched in try await nodes() where Drain.leftovers(on: watched) != .none {
            let path = "/api/v1/nodes/\(watched.objectName)"
            let client = try await api.client()
            guard let node = try await client.get(path), let patch = Drain.leftovers(on: node) else { continue }
            do { try await client.merge(patch, into: path) } catch let error as KubeError where error.code == 409 {
                // The next pass sees what has changed.
            }
        }
    }

    /// A control plane that has been slow changes nothing for a turn that is over.
    private func order(_ boot: String?, on name: String, _ cordon: RebootCordon) async throws {
        let path = "/api/v1/nodes/\(name)"
        let client = try await api.client()
        guard let node = try await client.get(path), RebootCordon(of: node) == cordon else { return }
        var patch = NodeAnnotation.ordering(rebootOf: boot)
        patch["metadata"]?["resourceVersion"] = node["metadata"]?["resourceVersion"]
        try await client.merge(patch, into: path)
    }

    func instances() async throws -> [CloudInstance]? { try await cloud?.instances() }

    func localVolumes(on node: String) async throws -> [LocalVolume] {
        try await LocalVolume.all(on: [node]) { try await api.client().list($0) }
    }

    func report(of machine: String) async throws -> AgentStatus? {
        guard let object = try await store.read(layout.status(of: "nodeup", on: machine)) else { return nil }
        // A worker writes this, so it must neither keep others from being repaired nor choose where it is kept.
        return (try? AgentStatus(parsing: object.bytes)).flatMap { $0.instance == machine ? $0 : nil }
    }

    func keep(_ report: AgentStatus, turn: Int) async throws {
        try await store.write(report.encoded(), to: layout.repairReport(of: report.instance, turn: turn), when: .always)
    }

    func replace(_ instance: CloudInstance) async throws { try await cloud?.replace(instance) }

    func record(_ event: NodeEvent) async throws {
        log.notice("\(event.node): \(event.message)")
        try await api.client().record(event, from: "protokube", on: clusterState.boot.instance, at: now)
    }
}
