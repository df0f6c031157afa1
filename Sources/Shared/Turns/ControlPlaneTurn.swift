// SPDX-License-Identifier: Apache-2.0
import Core
package import FoundationEssentials

/// The one turn that all who disturb a control plane share: nodeup, protokube and the CLI.
///
/// It belongs to one machine at a time, which may have it for several purposes.
package struct ControlPlaneTurn: Sendable {
    /// The waves change the same Lease.
    private static let attempts = 4

    package let api: any TurnAPI
    package let now: @Sendable () -> Date
    /// The live check; `nil` if it cannot be made.
    package var survey: @Sendable () async throws -> ControlPlaneSurvey? = { nil }
    package var rules = Set(TurnRule.allCases)

    package init(api: any TurnAPI, now: @escaping @Sendable () -> Date) {
        self.api = api
        self.now = now
    }

    package func state() async throws -> TurnState { try await TurnLease(in: api).state }

    /// Takes or renews the turn, which has to be done just before the machine is disturbed.
    ///
    /// - Parameters:
    ///   - purpose: What will happen to the machine.
    ///   - machine: Its name.
    ///   - address: Its address.
    ///   - change: The digest of the manifests that it will try.
    ///   - trial: The settings that it will try.
    /// - Returns: Why the machine has to wait; `nil` if it has the turn, or is wholly down and needs none.
    /// - Throws: The API's errors.
    package func take(
        for purpose: Turn.Purpose,
        on machine: String,
        at address: String,
        change: String? = nil,
        trial: Trial? = nil
    ) async throws -> Obstacle? {
        for _ in 0..<Self.attempts {
            var lease = try await TurnLease(in: api)
            let nodes = try await nodes(named: lease.state, areAll: trial != nil)
            let turn = Turn(of: machine, for: purpose, change: change, at: now())
            // Turns end on time by the ``WaveKeeper``, which has watched them.
            if rules.contains(.expiry) {
                lease.state.expire(among: nodes) { StampAges.leastAge(of: $0, at: turn.since) }
            }
            var obstacle = lease.state.objection(to: turn, among: nodes, rules: rules)
            if obstacle == nil, let trial, let own = nodes.first(where: { $0.name == machine }) {
                obstacle = Waves(nodes: nodes, state: lease.state, now: turn.since, rules: rules)
                    .objection(to: trial, of: own)
            }
            let others = nodes.filter { $0.isControlPlane && $0.name != machine }
            if obstacle == nil, let other = others.first(where: \.awaitsReboot) { obstacle = .rebooting(other.name) }
            if obstacle == nil || purpose.removesMachine, let survey = try await survey() {
                if let refusal = survey.objection(toLosing: address, for: purpose, rules: rules) { return refusal }
                if obstacle != nil, survey.machine(at: address)?.serving.isEmpty == true { return nil }
            }
            if let obstacle { return obstacle }
            lease.state.add(turn)
            if try await lease.write(rules: rules) { return nil }
        }
        return .contended
    }

    package func giveBack(_ purpose: Turn.Purpose, on machine: String) async throws {
        try await change(on: machine) { $0.end(purpose, of: machine) }
    }

    /// Gives the turn back, and keeps manifests that have failed from the other machines.
    package func fail(_ change: String, for purpose: Turn.Purpose, on machine: String) async throws {
        try await self.change(on: machine) { $0.fail(change, for: purpose, on: machine) }
    }

    /// Notes that manifests work on a machine, which ends its trial and that of a deleted one with the same manifests.
    package func pass(_ change: String, for purpose: Turn.Purpose, on machine: String) async throws {
        let orphan = try await orphan(of: change, for: purpose)
        try await self.change(on: machine) { state in
            if state.isUnfinished(purpose, on: machine) { state.passed[purpose.rawValue] = change }
            for name in [machine, orphan].compactMap(\.self) {
                state.end(purpose, of: name)
                state.failures.removeAll { $0.machine == name && $0.purpose == purpose }
            }
        }
    }

    /// The machine that was deleted before some manifests had worked on it.
    package func orphan(of change: String, for purpose: Turn.Purpose) async throws -> String? {
        let state = try await state()
        let machines =
            state.turns.filter { $0.purpose == purpose && $0.change == change }.map(\.machine)
            + state.failures.filter { $0.purpose == purpose && $0.change == change }.map(\.machine)
        for machine in machines where try await api.node(machine) == nil { return machine }
        return nil
    }

    private func change(on machine: String, _ edit: (inout TurnState) -> Void) async throws {
        for _ in 0..<Self.attempts {
            var lease = try await TurnLease(in: api)
            edit(&lease.state)
            if try await lease.write(rules: rules) { return }
        }
        throw Failure(
            .waiting,
            code: "turn-contended",
            "the Lease \(TurnLease.name) has changed at each attempt to give the turn of \(machine) back",
            hint: "this is retried automatically"
        )
    }

    /// The control planes' Nodes or all, and always those that the state names, since labels come late.
    private func nodes(named state: TurnState, areAll: Bool) async throws -> [TrialNode] {
        if areAll { return try await api.nodes(at: "/api/v1/nodes").map(TrialNode.init) }
        var nodes = try await api.controlPlanes()
        for name in Set(state.turns.map(\.machine) + state.failures.map(\.machine)).subtracting(nodes.map(\.name)) {
            if let node = try await api.node(name) { nodes.append(node) }
        }
        return nodes
    }
}
