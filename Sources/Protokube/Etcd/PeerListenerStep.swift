// SPDX-License-Identifier: Apache-2.0
import Core
import NodeOS
import StateStore
import Turns

/// Answers the other control planes, whose members may have to start without the store, and whoever asks for a live check.
struct PeerListenerStep: Step {
    let address: String
    let exchanges: [PeerExchange]
    var survey: @Sendable () async throws -> ControlPlaneSurvey? = { nil }
    let job: BackgroundJob<Void>
    /// Whether there are other members; a machine without any opens no port.
    let isNeeded: @Sendable () async throws -> Bool

    let name = "etcd-peers"
    let activity = "listening for the other control planes"
    let patience: Duration = .seconds(60)
    let cadence: Duration = .seconds(30)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        guard !job.isRunning, try await isNeeded() else { return }
        let listener: RequestListener
        do {
            listener = try RequestListener(address: address, port: PeerExchange.port)
        } catch {
            throw Failure(
                .transient,
                code: "etcd-peer-port",
                "after a power cut, the other members of etcd could not start without the store",
                hint: "free TCP port \(PeerExchange.port) on this machine",
                cause: error
            )
        }
        job.begin { [exchanges, survey] in
            try await listener.run { path in
                do {
                    if path == ControlPlaneSurvey.path { return try await survey().map { try encodeForStore($0) } }
                    for exchange in exchanges { if let answer = try await exchange.answer(to: path) { return answer } }
                } catch {
                    // To the machine that asks, this one is then silent.
                }
                return nil
            }
        }
    }
}
