// SPDX-License-Identifier: Apache-2.0
import Core
package import NodeAPI

/// nodeup's part in turns and waves: it asks before a trial, and tells how that has ended.
package struct TrialAdmission: Sendable {
    package let machine: String
    private let address: String
    private let role: InstanceRole
    package let turn: ControlPlaneTurn

    package init(of machine: String, at address: String, role: InstanceRole, turn: ControlPlaneTurn) {
        self.machine = machine
        self.address = address
        self.role = role
        self.turn = turn
    }

    /// Returns why the machine has to wait; after `nil`, its Node says that it is on trial.
    ///
    /// With `isOnTrial`, the machine asks to replace its running trial.
    package func ask(for request: Trial, isOnTrial: Bool = false) async throws -> Obstacle? {
        guard let own = try await turn.api.node(machine) else { return nil }
        let said = own.trial
        let isHeld =
            own.hold.change == request.change && own.hold.generation ?? request.generation == request.generation
        if isOnTrial, said != nil, own.isOnTrial(at: turn.now()) {
            guard !isHeld, try await hasPlaceOfItsOwn(own) else { return .trialUnderWay }
            try await force(request)
            return nil
        }
        if isHeld {
            if said?.phase == .waiting { try await tell(.withdrawn, request) }
            return .rollingUpdate
        }
        let isAsked =
            own.isWaiting && said?.change == request.change && said?.generation == request.generation
        let hasBegun = own.isOnTrial(at: turn.now()) && said?.change == request.change
        // This also ends its own failure, for which another failed machine might wait.
        if !isAsked, !hasBegun { try await tell(.waiting, request) }
        let obstacle: Obstacle?
        if role == .controlPlane {
            obstacle = try await turn.take(for: .settings, on: machine, at: address, trial: request)
        } else if isAsked || hasBegun {
            let state = try await turn.state()
            let isGranted = state.grants[machine]?.change == request.change
            obstacle = isGranted ? nil : state.obstacles[own.group].map(Obstacle.reported) ?? .unanswered
        } else {
            obstacle = .unanswered
        }
        if let obstacle {
            if hasBegun { try await tell(.waiting, request) }
            return obstacle
        }
        // A machine that begins again and again must not put off its deadline.
        if hasBegun, said?.generation == request.generation { return nil }
        // A control plane may be withdrawing a worker's request just now.
        return try await announce(.trying, request, ifAt: role == .node ? own.version : nil) ? nil : .contended
    }

    /// Tells the others of a trial that waits for nobody, and takes the turn if that is free.
    package func force(_ request: Trial) async throws {
        try await announce(.trying, request)
        if role == .controlPlane { _ = try await turn.take(for: .settings, on: machine, at: address) }
    }

    /// Whether the machine has the turn, or the only place of its group.
    private func hasPlaceOfItsOwn(_ own: TrialNode) async throws -> Bool {
        let state = try await turn.state()
        if role == .controlPlane { return state.turn(for: .settings, of: machine) != nil }
        return Array(state.grants.filter { $1.group ?? own.group == own.group }.keys) == [machine]
    }

    /// Has the control planes try to reach a worker that has applied a change.
    package func noteApplied(_ request: Trial) async throws {
        if role == .node { try await announce(.checking, request) }
    }

    package func finish(_ trial: Trial) async throws { try await tell(trial.phase, trial) }

    /// Says that the machine is not on trial, and only then gives the turn back.
    private func tell(_ phase: Trial.Phase, _ request: Trial) async throws {
        try await announce(phase, request)
        if role == .controlPlane { try await turn.giveBack(.settings, on: machine) }
    }

    @discardableResult
    private func announce(_ phase: Trial.Phase, _ request: Trial, ifAt version: String? = nil) async throws -> Bool {
        let trial = try request.entering(phase, at: turn.now()).encoded
        let annotations = [Trial.annotation: trial, Trial.formerAnnotation: .null, TurnCall.annotation: .null]
        return try await turn.api.annotate(machine, with: annotations, ifAt: version)
    }
}
