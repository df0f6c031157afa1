// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Rollout

/// Prints the progress of a rolling update, asks the operator, and runs the operator's hooks.
final class RolloutConsole: RolloutObserver {
    private let cluster: String
    private let context: CommandContext
    private var asks: Bool
    private let hooks: (before: String?, after: String?)

    init(cluster: String, context: CommandContext, asks: Bool, hooks: (String?, String?)) {
        (self.cluster, self.context, self.asks, self.hooks) = (cluster, context, asks, hooks)
    }

    func progress(_ line: String) { context.console.line(line) }
    func willUpdate(_ machine: RolloutPlan.Machine) async throws { try await run(hooks.before, for: machine) }
    func didUpdate(_ machine: RolloutPlan.Machine) async throws { try await run(hooks.after, for: machine) }

    func shouldContinue() -> Bool {
        while asks {
            context.console.output("Continue? (Y)es, (N)o, (A)lwaysYes: [Y] ")
            switch context.readAnswer()?.lowercased() {
            case "", "y", "yes": return true
            case "a", "alwaysyes": asks = false
            case nil, "n", "no": return false
            default: continue
            }
        }
        return true
    }

    private func run(_ hook: String?, for machine: RolloutPlan.Machine) async throws {
        guard let hook else { return }
        let variables = [
            "KOPSLITE_CLUSTER": cluster, "KOPSLITE_MACHINE": machine.name, "KOPSLITE_INSTANCE_GROUP": machine.group,
            "KOPSLITE_ADDRESS": machine.address, "KOPSLITE_COST": "\(machine.cost)",
            "KOPSLITE_SUCCESSOR": machine.successor ?? machine.name,
        ]
        let status = try await context.runProgram([hook, machine.name], variables)
        guard status == 0 else {
            throw CommandFailure("the hook \(hook) failed for \(machine.name) with status \(status)")
        }
    }
}
