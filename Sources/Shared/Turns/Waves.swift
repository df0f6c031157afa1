// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI

/// Decides which machines may try a change: one in the cluster, then one of each group, then as many as the groups allow.
struct Waves {
    /// How long a worker has for beginning its trial, in seconds; one that misses its call looks every minute.
    private static let grantTimeout: TimeInterval = 180
    /// More would not fit into the Lease.
    private static let mostGrants = 500

    let nodes: [TrialNode]
    var state: TurnState
    let now: Date
    let rules: Set<TurnRule>
    /// The age of a grant, by its stamp.
    var age: (Date) -> TimeInterval = { _ in 0 }

    /// The workers that have not taken up their grants, and whose requests therefore have to be withdrawn.
    var unresponsive: [TrialNode] {
        nodes.filter { node in
            guard let grant = state.grants[node.name], node.trial?.phase == .waiting else { return false }
            return age(grant.since) >= Self.grantTimeout && rules.contains(.deadline)
        }
    }

    /// Ends the grants that are used up, and gives out new ones.
    mutating func advance() {
        let byName = Dictionary(nodes.map { ($0.name, $0) }) { first, _ in first }
        state.grants = state.grants.filter { name, grant in byName[name].map { needs(grant, $0) } ?? false }
        state.obstacles = [:]
        // Machines that differ in none of this get the same answer.
        var refused: Set<[String]> = []
        for node in nodes.sorted(by: { $0.name < $1.name }) where !node.isControlPlane {
            guard let request = node.trial, node.isWaiting, state.grants[node.name] == nil,
                state.grants.count < Self.mostGrants
            else { continue }
            let standing = "\(request.generation) \(node.isReady) \(node.isOutOfService) \(request.isReturn == true)"
            let kind = [
                node.group, request.group ?? "", request.change, standing, "\(request.settingsGeneration ?? 0)",
            ]
            guard !refused.contains(kind) else { continue }
            if let obstacle = objection(to: request, of: node) ?? limit(for: request, of: node) {
                refused.insert(kind)
                state.obstacles[node.group] = obstacle.description
            } else {
                state.grants[node.name] = .init(
                    change: request.change,
                    generation: request.generation,
                    since: now,
                    group: node.group
                )
            }
        }
    }

    /// Why a machine has to wait for the first ones; a control plane is always the first of its group.
    func objection(to request: Trial, of node: TrialNode) -> Obstacle? {
        let ignoresWorkers = node.isControlPlane && request.precedesWorkers == true
        let others = nodes.filter { $0.name != node.name && ($0.isControlPlane || !ignoresWorkers) }
        let witnesses = others.filter { $0.hasPassed(request) && ($0.isReady || !node.isReady) }
        if !node.isControlPlane, witnesses.contains(where: node.sharesGroup) { return nil }
        // A failure in a group that has passed only counts against that group's limit.
        let proven = witnesses.filter { !$0.isControlPlane }
        let failed = others.first { $0.hasFailed(request) && !proven.contains(where: $0.sharesGroup) }
        if let failed, rules.contains(.failureStops) { return .failed(on: failed.name) }
        let dead = others.filter {
            $0.isLost(with: request, at: now) && (witnesses.isEmpty || node.sharesGroup(with: $0))
        }
        if dead.count > 1, rules.contains(.twoDeathsStop) { return .deaths(dead.map(\.name)) }
        let canary = others.first { other in
            let isFirst =
                witnesses.isEmpty && rules.contains(.firstInCluster)
                || node.sharesGroup(with: other) && rules.contains(.firstInGroup)
            return isFirst && (isBusy(other) || other.isLost(with: request, at: now) && other.isBrieflyDown(at: now))
        }
        return canary.map { .canary($0.name) }
    }

    /// Why a worker's group cannot spare it.
    private func limit(for request: Trial, of node: TrialNode) -> Obstacle? {
        guard rules.contains(.groupLimit) else { return nil }
        let group = nodes.filter(node.sharesGroup)
        let limit = MachineCount.wave(of: group.count, limit: request.maxUnavailable.flatMap(MachineCount.init))
        let others = group.filter { $0.name != node.name }
        let failed = others.filter { $0.hasFailed(request) && rules.contains(.failuresCount) }
        let dead = others.filter { $0.isLost(with: request, at: now) }
        let busy = others.filter(isBusy)
        let down = others.filter { $0.isOutOfService && rules.contains(.failuresCount) }
        let unavailable = Set((failed + busy + down).map(\.name))
        if failed.count >= limit, let first = failed.first { return .failed(on: first.name) }
        // A machine that is not ready takes nothing more from its group.
        guard node.isReady, unavailable.count >= limit else { return nil }
        // Machines that were lost long ago, and by other causes, leave room for one at a time.
        let blamed = failed + (dead.count > 1 && rules.contains(.twoDeathsStop) ? dead : [])
        let isStalled =
            busy.isEmpty && blamed.count < limit
            && !down.contains { $0.isBrieflyDown(at: now) || $0.isDraining(at: now) }
        if isStalled, rules.contains(.deadline) { return nil }
        return .groupLimit(limit, unavailable: Array(unavailable))
    }

    private func isBusy(_ node: TrialNode) -> Bool {
        state.grants[node.name] != nil || state.turn(for: .settings, of: node.name) != nil || isOnTrial(node)
    }

    private func isOnTrial(_ node: TrialNode) -> Bool {
        rules.contains(.deadline) ? node.isOnTrial(at: now) : node.trial?.hasBegun == true
    }

    /// The Nodes may be older than the grant, so only what a machine has said since then ends it.
    private func needs(_ grant: TurnState.Grant, _ node: TrialNode) -> Bool {
        guard let trial = node.trial, trial.generation >= grant.generation else {
            return age(grant.since) < Self.grantTimeout
        }
        return trial.phase == .waiting ? trial.change == grant.change : isOnTrial(node)
    }
}
