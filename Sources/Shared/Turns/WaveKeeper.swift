// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI

/// A control plane's part in the waves; all of them may run it at once.
///
/// It times turns and grants from when it has first seen them, so one value has to make all passes.
package struct WaveKeeper: Sendable {
    private let turn: ControlPlaneTurn
    /// Those of some endpoints that take a new connection.
    private let reaches: @Sendable ([TrialNode.Endpoint]) async throws -> Set<TrialNode.Endpoint>

    private let ages = StampAges()

    package init(
        turn: ControlPlaneTurn,
        reaches: @escaping @Sendable ([TrialNode.Endpoint]) async throws -> Set<TrialNode.Endpoint>
    ) {
        self.turn = turn
        self.reaches = reaches
    }

    /// Answers the workers' requests and ends expired turns; at rest, it only reads the Lease.
    package func pass(among watched: () async throws -> [JSONValue]) async throws -> TurnState {
        var lease = try await TurnLease(in: turn.api)
        let before = lease.state
        let objects = try await watched()
        let isAtRest = before.grants.isEmpty && before.obstacles.isEmpty && before.turns.isEmpty
        // A search of the text spares decoding every Node's annotation every few seconds.
        let waiting = Trial.Phase.waiting.rawValue.utf8
        if isAtRest, !objects.contains(where: { $0.annotation(Trial.annotation)?.utf8.contains(waiting) == true }) {
            return before
        }
        let nodes = objects.map(TrialNode.init)
        var waves = Waves(nodes: nodes, state: before, now: turn.now(), rules: turn.rules)
        waves.age = ages.watching(before, at: waves.now)
        if turn.rules.contains(.expiry) { waves.state.expire(among: nodes, age: waves.age) }
        waves.advance()
        lease.state = try await checked(waves.state, among: nodes)
        guard try await lease.write(rules: turn.rules) else { return before }
        _ = ages.watching(lease.state, at: waves.now)
        // The condition decides between this and a worker that begins just now.
        for node in waves.unresponsive {
            guard let trial = node.trial?.entering(.withdrawn, at: waves.now) else { continue }
            try await turn.api.annotate(node.name, with: [Trial.annotation: trial.encoded], ifAt: node.version)
        }
        return lease.state
    }

    /// Notes in the grants whether kubelets take new connections, before and after their changes.
    private func checked(_ state: TurnState, among nodes: [TrialNode]) async throws -> TurnState {
        var state = state
        let due = nodes.filter { node in
            guard let grant = state.grants[node.name] else { return false }
            if node.trial?.phase == .trying { state.grants[node.name]?.isReached = nil }
            return grant.wasReached == nil
                || grant.wasReached == true && grant.isReached != true && node.trial?.phase == .checking
        }
        guard !due.isEmpty else { return state }
        let open = try await reaches(due.compactMap(\.kubelet))
        for node in due {
            let isOpen = node.kubelet.map(open.contains) ?? false
            if state.grants[node.name]?.wasReached == nil {
                state.grants[node.name]?.wasReached = isOpen
            } else {
                state.grants[node.name]?.isReached = isOpen
            }
        }
        return state
    }
}
