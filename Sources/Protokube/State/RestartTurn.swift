// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import Turns

/// The control planes' turn, as the steps for static pods take it; an only control plane needs none.
struct RestartTurn: Sendable {
    /// What is restarted.
    enum Subject: String, CaseIterable, Sendable {
        case apiServer = "api-server"
        case controllers
    }

    var subject = Subject.apiServer
    let turn: ControlPlaneTurn
    let identity: String
    var address = ""
    let api: any ControlPlaneAPI
    /// The number of declared control-plane machines.
    let machines: @Sendable () async throws -> Int

    private var purpose: Turn.Purpose { subject == .apiServer ? .apiServer : .controllers }

    /// Whether this machine has begun a trial that has not passed.
    func isTaken() async throws -> Bool {
        try await machines() > 1 ? try await turn.state().isUnfinished(purpose, on: identity) : false
    }

    /// Takes the turn.
    ///
    /// - Parameters:
    ///   - change: The digest of what is to be tried.
    ///   - isPatient: Whether to wait for another API server to appear, as when a cluster grows.
    ///   - isUrgent: Whether to go ahead without it; it is still taken if it is free, so that others wait.
    /// - Throws: ``Failure`` `api-server-turn` or `controllers-turn` (waiting), which names the obstacle, or
    ///   `api-server-alone` (waiting), or `control-plane-change-blocked` (permanent).
    func take(for change: String, isPatient: Bool = false, isUrgent: Bool = false) async throws {
        guard try await machines() > 1 else { return }
        if isUrgent {
            _ = try? await turn.take(for: purpose, on: identity, at: address, change: change)
            return
        }
        if isPatient, try await api.servers() < 2 {
            throw Failure(
                .waiting,
                code: "api-server-alone",
                "the API server of \(identity) restarts once another one serves, or in five minutes",
                hint: "see what delays the others: journalctl -u protokube on the other control-plane machines"
            )
        }
        guard let obstacle = try await turn.take(for: purpose, on: identity, at: address, change: change) else {
            return
        }
        if case .abandoned = obstacle {
            throw Failure(
                .permanent,
                code: AgentFailure.blockedChangeCode,
                "\(identity) keeps its settings, because \(obstacle)",
                hint: "correct or revert the change; to try it on another machine: kubectl -n kube-system delete lease"
                    + " \(TurnLease.name)"
            )
        }
        let parts = subject == .apiServer ? "API server" : "controller manager and scheduler"
        throw Failure(
            .waiting,
            code: "\(subject.rawValue)-turn",
            "\(identity) has not restarted its \(parts) yet, because \(obstacle)",
            hint: "it goes on by itself once that is over"
        )
    }

    /// Keeps a change that has failed here from the other machines.
    func block(_ change: String) async throws {
        if try await machines() > 1 { try await turn.fail(change, for: purpose, on: identity) }
    }

    /// Whether the machine that was trying a change has been deleted.
    func isOrphaned(_ change: String) async throws -> Bool {
        try await machines() > 1 ? try await turn.orphan(of: change, for: purpose) != nil : false
    }

    /// Whether a change has worked on some machine.
    func hasPassed(_ change: String) async throws -> Bool {
        try await machines() > 1 ? try await turn.state().hasPassed(change, for: purpose) : false
    }

    /// Ends this machine's trial, or that of a deleted one which had tried the change that works here.
    func giveBack(passing change: String) async throws {
        if try await machines() > 1 { try await turn.pass(change, for: purpose, on: identity) }
    }
}
