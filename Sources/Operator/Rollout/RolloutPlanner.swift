// SPDX-License-Identifier: Apache-2.0
import CloudObjects
package import Clouds
import ClusterAPI
package import ClusterState
package import Core
import KubeAPI
import Machines
import NodeBuilders
import StateStore

/// Compares machines with a target, without changing anything.
package struct RolloutPlanner {
    let target: RolloutTarget
    let options: RolloutOptions
    let launched: [CloudInventory.Machine]
    /// By name; `nil` if Kubernetes was not asked.
    var nodes: [String: JSONValue]?
    /// The Nodes by name, for a plan that only compares their labels and taints.
    package var markedNodes: [String: JSONValue] = [:]
    /// The instances in warm pools.
    var warmed: [CloudInventory.Machine] = []
    private let record: RolloutRecord?
    private let board: StatusBoard
    /// The configurations that machines run, by machine.
    private var running: [String: NodeConfig] = [:]

    private var launching: Launching { target.cluster.launching }
    private var pendingMarks: PendingMarks { PendingMarks(target: target, nodes: nodes ?? markedNodes) }

    /// Reads what machines report, and the generations that they run.
    package init(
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
        // Only a generation that is missing or altered counts as gone: a failed read would hide the need for a drain.
        var history: [Generation] = []
        do {
            let found = try await repository.generations(of: name).readableHistory(
                limit: target.generation - oldest + 1
            )
            history = found.history
            if let error = found.error { throw error }
        } catch is GenerationError {}
        for generation in history {
            let machines = launched.filter { board.report(of: "nodeup", on: $0.name)?.generation == generation.number }
            for (group, members) in Dictionary(grouping: machines, by: \.instanceGroup) {
                var config: NodeConfig?
                do {
                    config = try await NodeConfig("nodes/\(group).json", in: generation)
                } catch let error where !(error is StoreError || error is CancellationError) {}
                for machine in members {
                    running[machine.name] = config
                    guard machine.role == .node,
                        let own = board.report(of: "nodeup", on: machine.name)?.kubernetesVersion
                    else { continue }
                    running[machine.name]?.kubernetesVersion = own
                }
            }
        }
    }

    package func plan() throws -> RolloutPlan {
        let selected: [RolloutPlan.Group] = try options.select(from: target.cluster).map(plan)
        let groups = selected.filter { !isSpared($0) }
        let spared = selected.filter(isSpared).map {
            "\($0.name) needs an update, but is left out, because rollingUpdate.drainAndTerminate is false"
        }
        // Each control plane is a group, and the others cannot be spared while one is out of service.
        let isFirst = { (group: RolloutPlan.Group) in
            group.spec.spec.role.role == .controlPlane && group.outdated.contains(where: isUrgent)
        }
        return RolloutPlan(
            groups: groups.filter(isFirst) + groups.filter { !isFirst($0) },
            unfinished: record?.state,
            outdatedAgents: OutdatedAgents(among: launched.map(\.name), of: target.cluster.name, on: board),
            warnings: packaged(among: groups) + spared + costlyWhileParked(among: groups)
                + AuditHandover.warnings(
                    about: groups.flatMap(\.machines).filter { $0.cost == .replace }.map(\.name),
                    on: board
                ),
            markings: try pendingMarks.lines(about: launched)
        )
    }

    /// Whether the group needs a drain that its operator has ruled out.
    private func isSpared(_ group: RolloutPlan.Group) -> Bool {
        let shared = target.cluster.cluster.spec.rollingUpdate?.drainAndTerminate
        let isAllowed = group.spec.spec.rollingUpdate?.drainAndTerminate ?? shared ?? true
        return !isAllowed && group.machines.contains { $0.cost >= .drain }
    }

    private func packaged(among groups: [RolloutPlan.Group]) -> [String] {
        let names = groups.flatMap(\.machines).filter(\.awaitsPackage).map(\.name)
        return names.isEmpty ? [] : ["\(TrafficCheck.listing(names)): \(NodeupAge.packageAdvice)"]
    }

    /// Parked members count for etcd's quorum too.
    private func costlyWhileParked(among groups: [RolloutPlan.Group]) -> [String] {
        let cluster = target.cluster
        let members = cluster.etcd.etcdMembers.count
        let parked = cluster.parkedGroups
        guard !parked.isEmpty, members - parked.count <= EtcdQuorum.majority(of: members) else { return [] }
        let names = groups.flatMap(\.machines).filter { machine in
            guard machine.role == .controlPlane, !parked.contains(machine.group) else { return false }
            guard machine.cost < .drain else { return true }
            guard let old = running[machine.name], let new = target.configs[machine.group] else { return false }
            return Aspect.all.contains { $0.guardedBy == .etcd && $0.differs(from: old, to: new) }
        }.map(\.name)
        guard !names.isEmpty else { return [] }
        return [
            "what restarts etcd on \(TrafficCheck.listing(names)), or takes the machine away, waits until"
                + " \(parked.joined(separator: ", ")) has the size 1 again, because it would cost etcd its quorum"
        ]
    }

    /// What is out of service anyway comes first.
    private func isUrgent(_ machine: RolloutPlan.Machine) -> Bool {
        !machine.isHealthy || record?.turns[machine.name] != nil
    }

    private func plan(_ spec: InstanceGroup) -> RolloutPlan.Group {
        let places = target.places(of: spec, among: launched)
        let existing = launched.filter { $0.instanceGroup == spec.metadata.name }
        let isResizing = options.resizes && spec.spec.role.role == .node && launching.providesMachines
        var group = RolloutPlan.Group(spec: spec)
        group.nodes = nodes.map { nodes in existing.count { nodes[$0.name] != nil } }
        group.outdatedWarmed = outdatedWarmed(of: spec.metadata.name)
        let positions = Dictionary(grouping: existing.indices) { existing[$0].name }
        for place in places {
            let twins = Set(place.names).flatMap { positions[$0] ?? [] }.sorted().map { existing[$0] }
            add(twins.map { plan($0, in: place) }, to: &group)
            if isResizing, twins.isEmpty { group.missing.append(place.name) }
        }
        if isResizing { group.surplus = Set(existing.map(\.name)).subtracting(places.flatMap(\.names)).sorted() }
        let isFirst = { (machine: RolloutPlan.Machine) in machine.successor != nil || isUrgent(machine) }
        group.machines = group.machines.filter(isFirst) + group.machines.filter { !isFirst($0) }
        resumeSurges(in: &group)
        let planned = Set(group.machines.map(\.name))
        group.extra = existing.filter { !planned.contains($0.name) }.map(reported)
        if spec.spec.role.role == .node { pace(&group, size: places.count) }
        return group
    }

    /// Detached machines come first; their successors are spares if they are outdated themselves and do not work.
    private func resumeSurges(in group: inout RolloutPlan.Group) {
        let (detached, members) = (group.machines.filter(\.isDetached), group.machines.filter { !$0.isDetached })
        let spares = members.filter { !$0.isHealthy && $0.cost == .replace }.prefix(detached.count).map(\.name)
        group.spares += spares
        group.machines = detached + members.filter { !spares.contains($0.name) }
    }

    /// Adds the machine in a place; if it has a twin, that is either its successor or a spare.
    private func add(_ twins: [RolloutPlan.Machine], to group: inout RolloutPlan.Group) {
        // One that works is never the spare of one that does not.
        let rank = { (machine: RolloutPlan.Machine) in
            (machine.isHealthy ? 1 : 0, record?.turns[machine.name] == nil ? 0 : 1, machine.cost)
        }
        guard var old = twins.max(by: { rank($0) < rank($1) }) else { return }
        if let new = twins.first(where: { $0.name != old.name }) {
            if old.cost >= .drain, new.cost < .drain {
                (old.successor, old.cost) = (new.name, .replace)
            } else {
                group.spares.append(new.name)
            }
        }
        group.machines.append(old)
    }

    private func pace(_ group: inout RolloutPlan.Group, size: Int) {
        let (own, shared) = (group.spec.spec.rollingUpdate, target.cluster.cluster.spec.rollingUpdate)
        let surge = (own?.maxSurge ?? shared?.maxSurge)?.of(size, roundingUp: true) ?? launching.defaultSurge
        let limit = own?.maxUnavailable ?? shared?.maxUnavailable
        let unavailable = limit?.of(size, roundingUp: false) ?? 0
        let drained = group.machines.indices.filter { group.machines[$0].updateCost >= .drain }
        let eligible = drained.count { launching.launchesSuccessors || group.machines[$0].twin != nil }
        if !options.isCloudOnly { group.surge = min(surge, eligible) }
        // Once a successor runs, there is no use in updating the old machine as well.
        if group.surge > 0 { for index in drained { group.machines[index].cost = .replace } }
        group.width = drained.isEmpty ? MachineCount.wave(of: size, limit: limit) : max(1, group.surge + unavailable)
        // A machine that is drained for a reboot or a taint has no successor beside it.
        if group.machines.contains(where: { $0.costBesidesDrain != nil && $0.cost < .replace }) {
            group.width = max(1, unavailable)
            group.surge = min(group.surge, group.width)
        }
    }

    private func reported(_ found: CloudInventory.Machine) -> RolloutPlan.Machine {
        RolloutPlan.Machine(
            name: found.name,
            group: found.instanceGroup,
            role: found.role,
            address: found.address,
            state: found.state,
            generation: board.report(of: "nodeup", on: found.name)?.generation
        )
    }

    private func plan(_ found: CloudInventory.Machine, in place: ResolvedMachine) -> RolloutPlan.Machine {
        let name = found.name
        let report = board.report(of: "nodeup", on: name)
        var machine = reported(found)
        (machine.twin, machine.isDetached) = (place.names.first { $0 != name }, found.isDetached)
        var digest = target.digest(of: place, launchedFrom: found.launchDigest)
        let nodeup = NodeupAge(of: report, for: target.configs[found.instanceGroup])
        if nodeup != .fixed { digest[.nodeup] = nil }
        var change = MachineChange(launchedFrom: found.launchDigest, instead: digest) ?? change(of: found, report)
        if nodeup == .older { change.add(agent: "nodeup") }
        let isOfKops = target.cluster.isLaunchedByKops(name)
        if isOfKops { change = MachineChange(cost: .replace, reason: "kops has launched it") }
        if !launching.entersMachines, change.cost < .replace, let reason = replacing(found, for: change) {
            change = MachineChange(cost: .replace, reason: reason)
        }
        if change.cost < .replace, let reason = forcing(name) {
            change = MachineChange(cost: .replace, reason: reason)
            machine.isForced = true
        }
        let isRebooting = record?.turns[name]?.endedBoot != nil && !options.isCloudOnly
        machine.needsReboot = isRebooting || options.reboots && nodes?[name]?.needsReboot == true
        machine.evictingTaints = pendingMarks.evictingTaints(of: found)
        if change.cost < .replace, machine.needsReboot || !machine.evictingTaints.isEmpty {
            machine.costBesidesDrain = change.cost
            change.cost = .drain
            for taint in machine.evictingTaints { change.add(evictingTaint: taint) }
        }
        (machine.cost, machine.reason) = (change.cost, change.reason)
        machine.isOfAgents = change.isOfAgents
        machine.hasEarlierNodeup = report?.featureLevel == FeatureLevel.predecessor
        machine.awaitsPackage = nodeup == .packaged && change.cost < .replace
        if machine.awaitsPackage, machine.reason.isEmpty { machine.reason = NodeupAge.packageAdvice }
        let isReady = (nodes.map { $0[name]?.isWorking == true } ?? true) && report?.faults.first == nil
        machine.isHealthy = found.state == "running" && (isOfKops || report?.phase == .converged) && isReady
        machine.isProven = machine.isHealthy && report?.health?.verdict != .unknown && report?.isHeld != true
        let isCurrent = found.role.agents.map { board.report(of: $0, on: name) }
            .allSatisfy { $0?.phase == .converged && $0?.generation == target.generation }
        machine.needsUpdate =
            change.cost > .nothing || record?.turns[name] != nil || !isCurrent
            || report?.failure?.code == TrialCode.waiting
            || report?.faults.contains { $0.code != AgentFailure.pathCode } == true
            || nodes?[name].map(NodeDrain.isCordonedForUpdate) == true
        machine.skipsWaves = target.isUrgent && machine.role == .node
        return machine
    }

    private func change(of machine: CloudInventory.Machine, _ report: AgentStatus?) -> MachineChange {
        var change = MachineChange()
        if let old = running[machine.name], let new = target.configs[machine.instanceGroup] {
            let architecture = report?.architecture
            change = MachineChange(
                from: old.narrowed(to: architecture),
                to: new.narrowed(to: architecture),
                isUrgent: target.isUrgent
            )
        } else if let number = report?.generation, number != target.generation {
            change = MachineChange(cost: .restart, reason: "the store no longer has its generation")
        }
        // Only the machine knows what it really runs.
        if change.cost < .drain, report?.failure?.code == DisruptiveChange.code,
            running[machine.name] == nil || report?.failedGeneration != nil
        {
            return MachineChange(cost: .drain, reason: "it asks to be drained")
        }
        return change
    }

    /// Why a machine that can be neither entered nor started has to be replaced after all.
    private func replacing(_ machine: CloudInventory.Machine, for change: MachineChange) -> String? {
        if change.cost == .drain { return change.reason }
        if machine.isDetached { return "it has been detached from its group" }
        if machine.state != "running" { return "it is \(machine.state)" }
        return !launching.launchesSuccessors || target.hasSubnet(of: machine)
            ? nil : "its group has left its subnet in \(machine.zone)"
    }

    private func forcing(_ machine: String) -> String? {
        if record?.forced.contains(machine) == true || record?.turns[machine]?.step == .deleting
            || options.isForced && record?.isForced != true
        {
            return "forced"
        }
        let isAnnotated = nodes?[machine]?["metadata"]?["annotations"]?[NodeDrain.needsUpdate]?.string != .none
        // The Node outlives its machine, and loses the annotation when the new one is ready.
        return isAnnotated && record?.turns[machine] == nil
            ? "its Node has the annotation \(NodeDrain.needsUpdate)" : nil
    }
}

extension InstanceRole {
    /// The agents that report on a machine.
    package var agents: [String] { self == .controlPlane ? ["nodeup", "protokube"] : ["nodeup"] }
}
