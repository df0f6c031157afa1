// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import Turns

/// Gives workers their places in the waves, ends expired turns, and reports who has the turn.
struct TurnStep: Step {
    let turn: ControlPlaneTurn
    let waves: WaveKeeper
    let identity: String
    let nodes: @Sendable () async throws -> [JSONValue]
    /// Whether this machine's members and its API server serve, and no member is on trial.
    let hasRecovered: @Sendable () async -> Bool
    let reports: @Sendable (TurnReport?) async -> Void

    let name = "turns"
    let activity = "giving machines their turns"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(3)
    let isEssential = false

    func poll(after failure: Failure) -> Duration? { cadence }

    func converge(_ observer: any StepObserver) async throws {
        let state = try await waves.pass(among: nodes)
        await reports(state.report)
        if state.turn(for: .etcd, of: identity) != nil, await hasRecovered() {
            try await turn.giveBack(.etcd, on: identity)
        }
    }
}
