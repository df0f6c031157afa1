// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Eviction
import NodeAPI

/// Empties the nodes of machines that are to be deleted outside of a rolling update.
struct DrainWait {
    enum Outcome {
        case drained
        case unanswered(String)
        /// A pod has not left in time.
        case blocked(String)
    }

    let kubeAPI: () async throws -> any KubernetesAPI
    let world: any World
    let policy: DrainPolicy
    /// How long pods may take to leave.
    let limit: Duration
    /// How long the API server may take to answer at all.
    private static let patience = Duration.seconds(30)
    private static let interval = Duration.seconds(1)

    func run(_ machines: [String], progress: (String) -> Void) async throws -> Outcome {
        let elapsed = world.stopwatch()
        let names = machines.joined(separator: ", ")
        let now = world.drainClock()
        var drain: NodeDrain?
        var said = ""
        var deadline = limit
        progress("drain \(names)")
        repeat {
            do {
                let connected =
                    if let drain { drain } else { NodeDrain(api: try await kubeAPI(), now: now, policy: policy) }
                drain = connected
                let state = try await connected.empty(machines, deleting: Set(machines))
                if case .done(let warnings) = state {
                    for warning in warnings { progress("warning: \(warning)") }
                    return .drained
                }
                // The limit is for pods, and the drain's own waits do not count against it.
                if case .waiting = state { deadline = elapsed() + Self.interval * 2 + limit }
                if let reason = state.reason, reason != said {
                    progress("waiting: \(reason)")
                    said = reason
                }
            } catch let error where !(error is CancellationError) {
                drain = nil
                // Once a pod has been seen, it has to leave.
                if said.isEmpty, elapsed() >= Self.patience {
                    let reason = CommandFailure.reason(of: error)
                    return .unanswered("\(names) cannot be drained, because the API server does not answer: \(reason)")
                }
            }
            try await world.clock.sleep(for: Self.interval)
        } while elapsed() < deadline
        return .blocked("\(names) could not be drained within \(limit.components.seconds) s: \(said)")
    }

    /// Puts nodes back into service.
    func takeBack(_ machines: [String], progress: (String) -> Void) async {
        for machine in machines {
            do { try await NodeDrain(api: kubeAPI()).uncordon(machine) } catch {
                progress(NodeDrain.stillCordoned(machine, after: error))
            }
        }
    }
}
