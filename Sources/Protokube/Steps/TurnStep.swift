// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import Turns

/// Gives workers their places in the waves, ends expired turns, calls the next machines, and reports who has the turn.
struct TurnStep: Step {
    let turn: ControlPlaneTurn
    let waves: WaveKeeper
    let identity: String
    let nodes: @Sendable () async throws -> [JSONValue]
    /// Whether this machine's members and its API server serve, and no member is on trial.
    let hasRecovered: @Sendable () async -> Bool
    let reports: @Sendable (TurnReport?) async -> Void

    static let name = "turns"
    var name: String { Self.name }
    let activity = "giving machines their turns"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(3)
    let isEssential = false

    func poll(after failure: Failure) -> Duration? { cadence }

    func converge(_ observer: any StepObserver) async throws {
        var objects: [JSONValue] = []
        let state = try await waves.pass {
            objects = try await nodes()
            return objects
        }
        await reports(state.report)
        if state.turn(for: .etcd, of: identity) != nil, await hasRecovered() {
            try await turn.giveBack(.etcd, on: identity)
        }
        await TurnCall.make(in: state, among: objects, by: turn)
    }
}
