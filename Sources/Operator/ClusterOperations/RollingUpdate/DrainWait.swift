// SPDX-License-Identifier: Apache-2.0
import ClusterState

/// Empties nodes outside of a rolling update.
struct DrainWait {
    enum Outcome {
        case drained
        case unanswered(String)
        /// A pod has not left in time, and the nodes are back in service.
        case blocked(String)
    }

    let kubeAPI: () async throws -> any KubernetesAPI
    let world: any World
    var limit = RolloutOptions().drainTimeout
    /// How long the API server may take to answer at all.
    private static let patience = Duration.seconds(30)

    func run(_ machines: [String], progress: (String) -> Void) async throws -> Outcome {
        let elapsed = world.stopwatch()
        let names = machines.joined(separator: ", ")
        var drain: NodeDrain?
        var said = ""
        progress("drain \(names)")
        repeat {
            do {
                if drain == nil { drain = NodeDrain(api: try await kubeAPI()) }
                guard let reason = try await drain?.empty(machines) else { return .drained }
                if reason != said { progress("waiting: \(reason)") }
                said = reason
            } catch let error where !(error is CancellationError) {
                drain = nil
                // Once a pod has been seen, it has to leave.
                if said.isEmpty, elapsed() >= Self.patience {
                    let reason = CommandFailure.lines(of: error).joined(separator: "; ")
                    return .unanswered("\(names) cannot be drained, because the API server does not answer: \(reason)")
                }
            }
            try await world.clock.sleep(for: .seconds(1))
        } while elapsed() < limit
        for machine in machines {
            do { try await drain?.uncordon(machine) } catch { progress(NodeDrain.stillCordoned(machine, after: error)) }
        }
        return .blocked("\(names) could not be drained within \(limit.components.seconds) s: \(said)")
    }
}
