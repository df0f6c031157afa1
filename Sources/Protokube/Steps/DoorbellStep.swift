// SPDX-License-Identifier: Apache-2.0
import Core
import Turns

/// Rings the `Doorbell` for each generation that this machine follows, since the CLI may not reach the API.
struct DoorbellStep: Step {
    let api: any TurnAPI
    let generation: @Sendable () async throws -> Int
    let machines: @Sendable () async throws -> Int
    private let rung = SharedValue<Int>()

    let name = "doorbell"
    let activity = "telling machines of the generation"
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(10)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        let generation = try await generation()
        guard generation != rung.value else { return }
        do {
            try await Doorbell(generation: generation, machines: machines()).ringUnlessOvertaken(in: api)
            rung.value = generation
        } catch {
            // The next pass tries again, and the machines have their timers, so this is no fault of the control plane.
        }
    }
}
