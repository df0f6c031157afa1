// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import KubeAPI
import NodeBuilders
import StateStore

/// Compares machines with a target, without changing anything.
struct RolloutPlanner {
    /// The annotation with which anybody can have a node replaced, as in kops.
    static let needsUpdate = "kops.k8s.io/needs-update"

    let target: RolloutTarget
    let options: RolloutOptions
    let launched: [CloudInventory.Machine]
    /// By name; `nil` if Kubernetes was not asked.
    var nodes: [String: JSONValue]?
    private let record: RolloutRecord?
    private let board: StatusBoard
    /// The configurations that machines run, by machine.
    private var running: [String: NodeConfig] = [:]

    /// Reads what machines report, and the generations that they run.
    init(
        target: RolloutTarget,
        options: RolloutOptions,
        launched: [CloudInventory.Machine],
        in repository: ClusterRepository
    ) async throws {
        (self.target, self.options, self.launched) = (target, options, launched)
        let name = target.cluster.name
        record = try await repository.rollout(of: name)?.record
        board = try await StatusBoard.read(of: name, in: repository.store)
        let numbers = board.reports.compactMap(\.generation).filter { (1..<target.generation + 1).contains($0) }
        guard let oldest = numbers.min(), oldest < target.generation else { return }
        let history = (try? await repository.generations(of: name).history(limit: target.generation - oldest + 1)) ?? []
        for generation in history {
            let machines = launched.filter { board.report(of: "nodeup", on: $0.name)?.generation == generation.number }
            for (group, members) in Dictionary(grouping: machines, by: \.instanceGroup) {
                let config = try? await NodeConfig("nodes/\(group).json", in: generation)
                for machine in members { running[machine.name] = config }
            }
        }
    }

    func plan() throws -> RolloutPlan {
        let groups = try options.select(from: target.cluster).map(plan)
        // Each control plane is a group, and the others cannot be spared while one is out of service.
        let isFirst = { (group: RolloutPlan.Group) in
            group.spec.spec.role.role == .controlPlane && group.outdated.contains(where: isUrgent)
        }
        return RolloutPlan(
            groups: groups.filter(isFirst) + groups.filter { !isFirst($0) },
            unfinished: record?.state
        )
    }

    /// What is out of service anyway comes first.
    private func isUrgent(_ machine: RolloutPlan.Machine) -> Bool {
        !machine.isHealthy || record?.turns[machine.name] != nil
    }

    private func plan(_ spec: InstanceGroup) -> RolloutPlan.Group {
        let declared = target.cluster.machines(of: spec).map(\.name)
        let existing = launched.filter { $0.instanceGroup == spec.metadata.name }
        let machines = declared.compactMap { name in existing.first { $0.name == name } }.map(plan)
        var group = RolloutPlan.Group(
            spec: spec,
            machines: machines.filter(isUrgent) + machines.filter { !isUrgent($0) }
        )
        group.nodes = nodes.map { nodes in existing.count { nodes[$0.name] != nil } }
        guard spec.spec.role.role == .node else { return group }
        if options.resizes, !target.cluster.isMetal {
            group.missing = declared.filter { name in !existing.contains { $0.name == name } }
            group.surplus = existing.map(\.name).filter { !declared.contains($0) }.sorted()
        }
        let (own, shared) = (spec.spec.rollingUpdate, target.cluster.cluster.spec.rollingUpdate)
        let surge = (own?.maxSurge ?? shared?.maxSurge)?.of(declared.count, roundingUp: true) ?? 0
        let unavailable = (own?.maxUnavailable ?? shared?.maxUnavailable)?.of(declared.count, roundingUp: false) ?? 0
        let canSurge = !target.cluster.isMetal && !options.isCloudOnly
        group.surge = canSurge ? min(surge, group.outdated.count { $0.cost >= .drain }) : 0
        var grown = target.cluster
        grown.surge[spec.metadata.name] = max(group.surge, record?.surge[spec.metadata.name] ?? 0)
        let extras = grown.machines(of: spec).map(\.name).dropFirst(declared.count)
        group.outdatedExtras = existing.filter {
            extras.contains($0.name) && change(of: $0, board.report(of: "nodeup", on: $0.name)).cost >= .drain
        }.map(\.name).sorted()
        group.width = max(1, group.surge + unavailable)
        return group
    }

    private func plan(_ found: CloudInventory.Machine) -> RolloutPlan.Machine {
        let name = found.name
        let report = board.report(of: "nodeup", on: name)
        var machine = RolloutPlan.Machine(
            name: name,
            group: found.instanceGroup,
            role: found.role,
            address: found.address,
            state: found.state,
            generation: report?.generation
        )
        var change = change(of: found, report)
        if change.cost < .replace, let reason = forcing(name) {
            change = MachineChange(cost: .replace, reason: reason)
            machine.isForced = true
        }
        (machine.cost, machine.reason) = (change.cost, change.reason)
        let isReady = nodes.map { $0[name]?.readyCondition?["status"]?.string == "True" } ?? true
        machine.isHealthy = found.state == "running" && report?.phase == .converged && isReady
        machine.needsUpdate =
            change.cost > .nothing || record?.turns[name] != nil || report?.phase != .converged
            || report?.generation != target.generation || nodes?[name].map(NodeDrain.isCordonedForUpdate) == true
        return machine
    }

    private func change(of machine: CloudInventory.Machine, _ report: AgentStatus?) -> MachineChange {
        if let change = MachineChange(launchedFrom: machine.template, instead: target.template(of: machine)) {
            return change
        }
        var change = MachineChange()
        if let old = running[machine.name], let new = target.configs[machine.instanceGroup] {
            change = MachineChange(from: old, to: new)
        } else if let number = report?.generation, number != target.generation {
            change = MachineChange(cost: .restart, reason: "the store no longer has its generation")
        }
        // Only the machine knows what it really runs.
        if change.cost < .drain, report?.failure?.code == DisruptiveChange.code, running[machine.name] == nil {
            return MachineChange(cost: .drain, reason: "it asks to be drained")
        }
        return change
    }

    private func forcing(_ machine: String) -> String? {
        if record?.forced.contains(machine) == true || record?.turns[machine]?.step == .deleting
            || options.isForced && record?.isForced != true
        {
            return "forced"
        }
        let isAnnotated = nodes?[machine]?["metadata"]?["annotations"]?[Self.needsUpdate]?.string != .none
        // The Node outlives its machine, and loses the annotation when the new one is ready.
        return isAnnotated && record?.turns[machine] == nil ? "its Node has the annotation \(Self.needsUpdate)" : nil
    }
}
