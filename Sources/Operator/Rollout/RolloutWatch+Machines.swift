// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import Etcd
import KubeAPI
import Machines
import NodeBuilders
import StateStore
import Turns

/// When a machine may be touched, and when it is done.
extension RolloutWatch {
    /// Makes a machine look for a new generation now instead of within a minute.
    private static let follow = ["systemctl", "start", "--no-block", "nodeup-follow.service"]

    private var limit: Duration { update.options.validationTimeout }

    /// Waits until the cluster can do without a machine.
    func untilDispensable(_ machine: RolloutPlan.Machine) -> RolloutStep {
        let health = wait("the cluster did not become healthy enough to drain \(machine.name)", within: limit) {
            [self] drain in
            let nodes = try await drain.nodes()
            // Nothing more is lost with a machine that is out of service, and updating it may be the cure.
            guard let node = nodes[machine.name], node.isReady, !NodeDrain.isCordonedForUpdate(node) else { return nil }
            if let other = nodes.first(where: { $0.key != machine.name && RebootCordon(of: $0.value) != nil }) {
                return Obstacle.rebooting(other.key).description
            }
            if let group = vacantControlPlane() {
                let failure = try await update.published.groups().launchFailures[group]
                return "instance group \(group) has no machine" + (failure.map { "; \($0)" } ?? "")
            }
            // Two machines with a fault must not wait for each other, but one may still serve its pods.
            let isSound = { (other: JSONValue?) in (node.isWorking ? other?.isWorking : other?.isReady) == true }
            let needed = cluster.machines.filter { $0.group == machine.group || $0.role == .controlPlane }
            let isServing = { (name: String) in self.busy.contains(name) || isSound(nodes[name]) }
            if let other = needed.first(where: { !$0.names.contains(where: isServing) }) {
                return "node \(other.name) is not ready"
            }
            // A worker that is ahead of a control plane may start no pods until this very update.
            let own = machine.role == .controlPlane ? KubernetesVersion(ofKubelet: node)?.minor : nil
            let ahead = nodes.filter {
                !isControlPlane($0) && KubernetesVersion(ofKubelet: $1)?.minor ?? 0 > own ?? .max
            }
            let excused = busy.subtracting([machine.name]).union(nodes.filter { !$1.isReady }.keys).union(ahead.keys)
            let builtIn = try await builtInWorkloads()
            let workloads = try await SystemWorkloads.read(from: drain.api, builtIn: builtIn)
            let pods = workloads.pods.filter { !excused.contains($0["spec"]?["nodeName"]?.string ?? "") }
            if let problem = pods.compactMap(PodHealth.problem).first { return problem.message }
            // What only this machine lacks may come with its update.
            let others = nodes.keys.filter { !excused.contains($0) && $0 != machine.name }
            return absence(among: workloads, on: others)
        }
        return .sequence([untilQuorum(without: machine.name), health])
    }

    /// Waits until protokube has called off a drain, or its machine is down; this update may be what mends it.
    func untilNoUnattendedReboot() -> RolloutStep {
        wait("the rolling update could not begin", within: limit) { drain in
            try await drain.nodes().values.first { node in
                node.isReady && RebootCordon(of: node).map { $0.boot == node.bootID } == true
            }.map { "\($0.objectName) has its turn for an unattended reboot" }
        }
    }

    /// The first workload or static pod that should exist but does not; where DNS replicas run holds nothing up.
    private func absence(among workloads: SystemWorkloads, on nodes: [String]) -> String? {
        let total = cluster.machines.filter { $0.role == .controlPlane }.count
        let missing = workloads.missingStaticPods(on: nodes.filter { isControlPlane($0) }, of: total)
        return (missing + workloads.absences(on: nodes.filter { !cluster.isLaunchedByKops($0) })).first?.message
    }

    /// Waits until etcd would keep its quorum without a machine, and the store has all the keys that are on its disk.
    private func untilQuorum(without machine: String) -> RolloutStep {
        guard isControlPlane(machine) else { return .sequence([]) }
        let quorum = wait("\(machine) could not be taken out of service", within: limit) { [self] in
            try await etcdClusters().lazy.compactMap { $0.objection(toLosing: machine) }.first?.lines
                .joined(separator: "; ")
        }
        return .sequence([
            .action { [self] in try await update.repository.refuseLostKeysets(of: cluster.name) }, quorum,
        ])
    }

    /// The same, and then for the control planes' turn; the machine has to be disturbed at once afterwards.
    func untilTurn(of machine: RolloutPlan.Machine) -> RolloutStep {
        guard machine.role == .controlPlane else { return .sequence([]) }
        let turn = wait("\(machine.name) did not get its turn", within: limit) { [self] drain in
            try await OperatorTurn(of: cluster, through: drain.api, update.world)?
                .take(for: .rollingUpdate, on: machine.name, at: machine.address)?.description
        }
        return .sequence([untilQuorum(without: machine.name), turn])
    }

    func giveBackTurn(of machine: RolloutPlan.Machine) async throws {
        guard machine.role == .controlPlane, machine.cost >= .drain else { return }
        try await kubernetes("giving back the turn of \(machine.name)") { [self] drain in
            try await OperatorTurn(of: cluster, through: drain.api, update.world)?
                .giveBack(.rollingUpdate, on: machine.name)
        }
    }

    /// Waits until machines run the generation and serve; if prompted, they are told to look for it.
    func untilReady(_ machines: [String], prompting: Bool = false) -> RolloutStep {
        let elapsed = update.world.stopwatch()
        var (left, nextPrompt) = (machines, Duration.zero)
        var pastNodeup: Set<String> = []
        let check: () async throws -> String? = { [self] in
            if prompting, elapsed() >= nextPrompt {
                // One that cannot be reached finds the generation by its timer.
                for machine in left { _ = await execute(Self.follow, on: machine) }
                nextPrompt = elapsed() + Self.round
            }
            var reasons: [String: String] = [:]
            for machine in left {
                reasons[machine] = try await obstacle(of: machine) { agent in
                    if agent != "nodeup" { pastNodeup.insert(machine) }
                }
            }
            left.removeAll { reasons[$0] == nil }
            return left.first.flatMap { reasons[$0] }
        }
        // They may go in waves, so the time counts anew whenever one is done, or only has its static pods left.
        var count = machines.count
        var step = wait("the rolling update did not go on", within: limit, check)
        return RolloutStep { [self] in
            if left.count - pastNodeup.count < count {
                count = left.count - pastNodeup.count
                step = wait("the rolling update did not go on", within: limit, check)
            }
            return try await step.advance()
        }
    }

    /// Whether a worker is ready, and only has yet to stay up.
    func hasPassedOnce(_ machine: String) async throws -> Bool {
        let board = try await StatusBoard.read(of: cluster.name, in: update.repository.store, machine: machine)
        guard let report = board.report(of: "nodeup", on: machine), report.health?.hasPassedOnce == true,
            report.generation == generation, report.phase != .failed, !report.isHeld, fault(in: report) == nil
        else { return false }
        let reason = try await asking { try await obstacle(ofNode: machine, $0) }
        return reason == nil
    }

    /// Throws if a machine that has passed its probes has lost its Node's readiness, since a frozen one reports no fault.
    func refuseUnready(_ machine: String) async throws {
        var isReady = true
        _ = try await asking { drain in
            isReady = try await drain.node(machine)?.isReady == true
            return nil
        }
        guard !isReady else { return }
        throw CommandFailure(
            "\(machine) has failed its trial: its Node is no longer ready",
            remedy: "find the cause, and then run this command again: kopslite validate cluster \(cluster.name)"
        )
    }

    /// Why a machine is not done yet; `nil` if it is.
    ///
    /// `reaching` is told of each agent that comes next, because those before it are done.
    private func obstacle(of machine: String, reaching: (String) -> Void) async throws -> String? {
        let board = try await StatusBoard.read(of: cluster.name, in: update.repository.store, machine: machine)
        for agent in (isControlPlane(machine) ? InstanceRole.controlPlane : .node).agents {
            reaching(agent)
            guard let report = board.report(of: agent, on: machine) else {
                return "\(agent) on \(machine) has not reported"
            }
            try refuseFailure(in: report)
            if let fault = fault(in: report) { return "\(machine) does not work: \(fault.summary)" }
            guard report.phase != .converged || report.generation != generation || report.isHeld else { continue }
            // It asks for the very drain that this update has made.
            if report.failure?.code == DisruptiveChange.code {
                return "\(agent) on \(machine) has yet to begin generation \(generation)"
            }
            if let failure = report.failure { return "\(agent) on \(machine): [\(failure.code)] \(failure.message)" }
            return report.phase == .converged
                ? "\(machine) still runs generation \(report.runningGeneration ?? 0)"
                : "\(agent) on \(machine) is \(report.phase.rawValue): \(report.activity)"
        }
        if isControlPlane(machine) {
            for etcd in try await etcdClusters() {
                let member = etcd.members.first { $0.machine == machine }
                if member?.hasVote == true, member?.trouble == nil { continue }
                return "\(machine) is not a running member of etcd \(etcd.etcdCluster)"
            }
        }
        let health = board.report(of: "nodeup", on: machine)?.health
        let doubt = health?.verdict == .unknown ? "\(machine) has not been seen to work yet" : nil
        return try await asking { try await obstacle(ofNode: machine, $0) ?? doubt }
    }

    private func obstacle(ofNode name: String, _ drain: NodeDrain) async throws -> String? {
        let node = try await drain.node(name)
        let info = node?["status"]?["nodeInfo"]
        guard let boot = info?["bootID"]?.string, boot != lease.record.turns[name]?.formerBoot else {
            return "\(name) has not joined the cluster"
        }
        guard node?.isReady == true else {
            let advice = PodNetworkAdvice(of: cluster).podNetworkAdvice(for: node?.readyCondition?["message"]?.string)
            return "node \(name) is not ready" + (advice.map { ": \($0)" } ?? "")
        }
        return try await drain.pods(on: name).lazy.compactMap(PodHealth.problem).first?.message
    }

    /// A group of the control plane that has yet to launch its machine.
    private func vacantControlPlane() -> String? {
        guard cluster.launching.launchesSuccessors else { return nil }
        let groups = cluster.groups.filter { $0.spec.role.role == .controlPlane && $0.spec.minSize != 0 }
        return groups.first { cluster.machines(of: $0).isEmpty }?.metadata.name
    }

    private func isControlPlane(_ machine: String) -> Bool {
        cluster.machines.contains { $0.name == machine && $0.role == .controlPlane }
    }

    private func etcdClusters() async throws -> [EtcdClusterState] {
        let store = update.repository.store
        let launched = try await machines()
        var board = StatusBoard()
        for machine in cluster.machines where machine.role == .controlPlane {
            board.reports += try await StatusBoard.read(of: cluster.name, in: store, machine: machine.name).reports
        }
        let health = MachineHealth(launched: launched, board: board, now: update.world.now, cloud: update.cluster.facts)
        var states: [EtcdClusterState] = []
        for etcd in cluster.etcdClusters {
            let place = EtcdPlace(cluster.name, etcd.name, in: store)
            if let state = try await EtcdClusterState(of: place, health) { states.append(state) }
        }
        return states
    }
}
