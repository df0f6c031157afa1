// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import Platform

@testable import Protokube

extension MaintainedCluster: MaintenanceSite, MachineLeases {
    var turns: any MachineLeases { self }

    private var isOperatorAtWork: Bool {
        !troubles.isDisjoint(with: [.rollingUpdate, .restore])
            || machines.values.contains { $0.hasNode && $0.traits.contains(.waitsForDrain) }
    }

    func ready() {}
    func resign(_ known: MachineLease?, of holder: String) -> Bool { false }

    func read() async throws -> MachineLease? {
        try await admit()
        return lease
    }

    func write(_ new: MachineLease) async throws -> MachineLease {
        try await admit()
        guard new.version == lease?.version || !comparesVersions else {
            throw KubeError(code: 409, reason: "Conflict", message: "changed")
        }

        var written = new
        written.version = "\((lease?.version.flatMap { Int($0) } ?? 0) + 1)"
        lease = written
        // The answer may be lost.
        try await admit()
        return written
    }

    func nodes() async throws -> [JSONValue] {
        try await admit()
        return machines.filter(\.value.hasNode).map { name, machine in
            let conditions = [
                "Ready": machine.isUp, "RebootRequired": machine.needsReboot || machine.unprovenFor > 0,
                "DrainPending": machine.traits.contains(.waitsForDrain),
            ]
            var annotations: JSONValue = [:]
            annotations[NodeAnnotation.eventCordon] = machine.cordon.map { .string($0.description) }
            annotations[NodeAnnotation.reboot] = machine.order.map(JSONValue.string)
            let labels: JSONValue = machine.role == .node ? [:] : ["node-role.kubernetes.io/control-plane": ""]
            let listed: [JSONValue] = conditions.filter(\.value).keys.map { ["type": .string($0), "status": "True"] }
            return [
                "metadata": ["name": .string(name), "labels": labels, "annotations": annotations],
                "spec": ["unschedulable": .bool(machine.cordon != nil || machine.traits.contains(.cordonedByHand))],
                "status": ["nodeInfo": ["bootID": .string("\(machine.boot)")], "conditions": .array(listed)],
            ]
        }
    }

    func isOpen(_ window: RebootWindow) -> Bool { !troubles.contains(.windowClosed) }
    func hasRollingUpdate() -> Bool { troubles.contains(.rollingUpdate) }
    func etcdOperation() -> String? { troubles.contains(.restore) ? "a restore" : nil }

    func controlPlanes() -> (count: Int, shortfall: String?) {
        let all = machines.values.filter { $0.role == .controlPlane }
        return (all.count, troubles.contains(.memberDown) || !all.allSatisfy(\.isUp) ? "a member is down" : nil)
    }

    func takeTurn(for node: JSONValue) -> String? { troubles.contains(.turnTaken) ? "another has the turn" : nil }

    func drain(_ node: String, _ cordon: RebootCordon) async throws -> String? {
        try await admit()
        if machines[node]?.cordon == nil { machines[node]?.cordon = cordon }
        guard let pods = machines[node]?.pods, pods > 0 else { return nil }
        if !troubles.contains(.budgetSpent) { machines[node]?.pods = pods - 1 }
        return "a pod is left"
    }

    func orderReboot(of node: String, _ cordon: RebootCordon) async throws {
        try await admit()
        guard machines[node]?.cordon == cordon else { return }
        let others = machines.filter { $0.key != node && $0.value.hasNode }.values
        require(!troubles.contains(.windowClosed), "reboots stay within the window")
        require(!isOperatorAtWork, "no reboot gets ahead of an operator")
        require(machines[node]?.pods == 0, "budgets are respected")
        require(others.allSatisfy { $0.isUp && $0.order != "\($0.boot)" }, "one machine is away at a time")
        require(others.allSatisfy { $0.unprovenFor == 0 }, "the last machine has been seen to work")
        require(machines[node]?.role == .node || !troubles.contains(.memberDown), "etcd keeps its quorum")
        require(machines[node]?.role == .node || !troubles.contains(.turnTaken), "control planes share one turn")
        machines[node]?.order = cordon.boot
    }

    func release(_ node: String, _ cordon: RebootCordon) async throws {
        try await admit()
        if machines[node]?.cordon == cordon { machines[node]?.order = nil }
        try await admit()
        guard machines[node]?.cordon == cordon else { return }
        require(machines[node]?.unprovenFor == 0, "pods return only to a machine that works")
        machines[node]?.cordon = nil
    }

    func instances() async throws -> [CloudInstance]? {
        try await admit()
        guard hasGroups else { return nil }
        let all = machines.sorted { $0.key < $1.key }.map { name, machine in
            var instance = CloudInstance(
                name: name,
                group: machine.role == .node ? "nodes" : name,
                role: machine.role,
                address: "",
                isRunning: !machine.traits.contains(.stopped)
            )
            instance.zone = machine.zone
            instance.isDetached = machine.traits.contains(.detached)
            return instance
        }
        guard troubles.contains(.partialListing) else { return all }
        throw PartialListing(
            all.filter { $0.zone != "2" },
            because: Failure(.transient, code: "zone-down", "no answer")
        )
    }

    func localVolumes(on node: String) async throws -> [LocalVolume] {
        let term: JSONValue = [
            "matchExpressions": [["key": "kubernetes.io/hostname", "operator": "In", "values": [.string(node)]]]
        ]
        let volume: JSONValue = [
            "spec": ["claimRef": [:], "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]]]
        ]
        let volumes = machines[node]?.traits.contains(.localVolume) == true ? [volume] : []
        return try await LocalVolume.all(on: [node]) { $0.hasSuffix("/persistentvolumes") ? volumes : [] }
    }

    func report(of machine: String) async throws -> AgentStatus? {
        try await admit()
        var status = AgentStatus(
            agent: "nodeup",
            instance: machine,
            instanceGroup: "nodes",
            phase: .converged,
            started: now,
            updated: now
        )
        guard machines[machine]?.traits.contains(.specFault) == true else { return status }
        status.phase = .failed
        status.generation = 2
        status.failure = AgentFailure(code: "package-missing", message: "no such package")
        return status
    }

    func keep(_ report: AgentStatus, turn: Int) async throws {
        try await admit()
        kept.append(report.instance)
    }

    func replace(_ instance: CloudInstance) async throws {
        try await admit()
        guard let machine = machines[instance.name] else { return require(false, "a machine is replaced once") }
        let dead = machines.values.filter { !$0.isUp }
        require(
            machine.role == .node && machine.silentFor * Self.round > Self.delay,
            "only workers that stay dead are replaced"
        )
        require(dead.count <= 2, "no repair while many are dead")
        require(dead.count { $0.zone == machine.zone } == 1, "no repair in a zone that may be cut off")
        require(machine.traits.isDisjoint(with: [.specFault, .localVolume, .detached]), "some machines are spared")
        require(!troubles.contains(.partialListing), "no repair on a partial listing")
        require(!isOperatorAtWork, "no repair gets ahead of an operator")
        require(replaced.count < 3, "a group has three repairs a day")
        require(kept.contains(instance.name), "the last report is kept")
        replaced.append(instance.name)
        machines[instance.name] = nil
        machines["\(instance.name)+"] = Machine(zone: machine.zone, downFor: 6, hasNode: false)
    }

    func record(_ event: NodeEvent) async throws {
        try await admit()
        events.append("\(event.reason) \(event.node)")
    }
}
