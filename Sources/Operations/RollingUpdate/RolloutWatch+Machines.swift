// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import EtcdManager
import KubeAPI
import NodeBuilders
import StateStore

/// When a machine may be touched, and when it is done.
extension RolloutWatch {
    /// Makes a machine look for a new generation now instead of within a minute.
    private static let follow = ["systemctl", "start", "--no-block", "nodeup-follow.service"]

    private var limit: Duration { update.options.validationTimeout }

    /// Waits until the cluster can do without machines.
    func untilSafe(toUpdate batch: [RolloutPlan.Machine]) async throws {
        if let stopped = batch.first(where: { $0.state != "running" && $0.cost < .replace }) {
            throw CommandFailure(
                "machine \(stopped.name) is \(stopped.state)",
                remedy: "start it with kopslite toolbox start \(stopped.name) --name \(cluster.name)"
            )
        }
        try await refuseFailures()
        let drained = batch.filter { $0.cost >= .drain }
        guard let first = drained.first else { return }
        try await untilQuorum(without: first.name)
        let others = cluster.machines.filter { machine in
            (machine.group == first.group || machine.role == .controlPlane)
                && !batch.contains { $0.name == machine.name }
        }.map(\.name)
        try await until("the cluster did not become healthy enough to drain \(first.name)", within: limit) { drain in
            let nodes = try await drain.api.get("/api/v1/nodes")["items"]?.array ?? []
            // Nothing more is lost with machines that are out of service, and updating them may be the cure.
            let serving = nodes.filter {
                $0.readyCondition?["status"]?.string == "True" && !NodeDrain.isCordonedForUpdate($0)
            }
            .compactMap { $0["metadata"]?["name"]?.string }
            guard drained.contains(where: { serving.contains($0.name) }) else { return nil }
            let ready = nodes.filter { $0.readyCondition?["status"]?.string == "True" }
                .compactMap { $0["metadata"]?["name"]?.string }
            if let name = others.first(where: { !ready.contains($0) }) { return "node \(name) is not ready" }
            let pods = try await drain.api.get("/api/v1/namespaces/kube-system/pods")["items"]?.array ?? []
            let lost = nodes.compactMap { $0["metadata"]?["name"]?.string }.filter { !ready.contains($0) }
            return pods.filter { !lost.contains($0["spec"]?["nodeName"]?.string ?? "") }
                .compactMap(PodHealth.problem).first?.message
        }
    }

    /// Waits until etcd would keep its quorum without a machine, and the store has all the keys that are on its disk.
    func untilQuorum(without machine: String) async throws {
        guard isControlPlane(machine) else { return }
        try await update.repository.refuseLostKeysets(of: cluster.name)
        try await until("\(machine) could not be taken out of service", within: limit) {
            try await etcdClusters().lazy.compactMap { $0.objection(toLosing: machine) }.first?.lines
                .joined(separator: "; ")
        }
    }

    /// Waits until machines run the generation and serve; those to be prompted are told to look for it.
    func untilReady(_ machines: [String], prompting prompted: [String] = []) async throws {
        let elapsed = update.world.stopwatch()
        var (left, nextPrompt) = (machines, Duration.zero)
        try await until("the rolling update did not go on", within: limit) {
            if elapsed() >= nextPrompt {
                // One that cannot be reached finds the generation by its timer.
                for machine in left where prompted.contains(machine) { _ = await execute(Self.follow, on: machine) }
                nextPrompt = elapsed() + Self.round
            }
            var reasons: [String: String] = [:]
            for machine in left { reasons[machine] = try await obstacle(of: machine) }
            left.removeAll { reasons[$0] == nil }
            return left.first.flatMap { reasons[$0] }
        }
    }

    /// Why a machine is not done yet; `nil` if it is.
    private func obstacle(of machine: String) async throws -> String? {
        let board = try await StatusBoard.read(of: cluster.name, in: update.repository.store, machine: machine)
        for agent in isControlPlane(machine) ? ["nodeup", "protokube"] : ["nodeup"] {
            guard let report = board.report(of: agent, on: machine) else {
                return "\(agent) on \(machine) has not reported"
            }
            try refuseFailure(in: report)
            let isHeld = [DisruptiveChange.code, CanaryAnnotation.code].contains(report.failure?.code)
            guard report.phase != .converged || report.generation != generation || isHeld else { continue }
            if let failure = report.failure { return "\(agent) on \(machine): [\(failure.code)] \(failure.message)" }
            return report.phase == .converged
                ? "\(machine) still runs generation \(report.generation ?? 0)"
                : "\(agent) on \(machine) is \(report.phase.rawValue): \(report.activity)"
        }
        if isControlPlane(machine) {
            for etcd in try await etcdClusters() {
                let member = etcd.members.first { $0.machine == machine }
                if member?.hasVote == true, member?.trouble == nil { continue }
                return "\(machine) is not a running member of etcd \(etcd.etcdCluster)"
            }
        }
        return try await asking { try await obstacle(ofNode: machine, $0) }
    }

    private func obstacle(ofNode name: String, _ drain: NodeDrain) async throws -> String? {
        let node = try await drain.node(name)
        let info = node?["status"]?["nodeInfo"]
        guard let boot = info?["bootID"]?.string, boot != lease.record.turns[name]?.formerBoot else {
            return "\(name) has not joined the cluster"
        }
        guard node?.readyCondition?["status"]?.string == "True" else { return "node \(name) is not ready" }
        return try await drain.pods(on: name).lazy.compactMap(PodHealth.problem).first?.message
    }

    private func isControlPlane(_ machine: String) -> Bool {
        cluster.machines.contains { $0.name == machine && $0.role == .controlPlane }
    }

    private func etcdClusters() async throws -> [EtcdClusterState] {
        let store = update.repository.store
        var board = StatusBoard()
        for machine in cluster.machines where machine.role == .controlPlane {
            board.reports += try await StatusBoard.read(of: cluster.name, in: store, machine: machine.name).reports
        }
        let health = MachineHealth(launched: try await update.launcher.machines(), board: board, now: update.world.now)
        var states: [EtcdClusterState] = []
        for etcd in cluster.etcdClusters {
            let place = EtcdPlace(cluster.name, etcd.name, in: store)
            if let state = try await EtcdClusterState(of: place, health) { states.append(state) }
        }
        return states
    }
}
