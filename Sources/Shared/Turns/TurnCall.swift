// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials
import KubeAPI

/// Tells a waiting machine on its own Node that it should ask again.
///
/// The Lease still decides. Machines do not watch that, since each grant would then go to all machines that wait.
package enum TurnCall {
    /// Has the time of the call, or `released` from a rolling update; the machine removes it when it says anything new about its trial.
    package static let annotation = "kopslite.io/called"
    /// A large wave takes several passes, so that none holds up protokube's other steps.
    private static let callsPerPass = 100

    /// Calls the machines that would now be let in, and takes back the calls of those that have to wait again.
    package static func make(in state: TurnState, among objects: [JSONValue], by turn: ControlPlaneTurn) async {
        let text = Trial.Phase.waiting.rawValue.utf8
        let waiting = objects.filter { $0.annotation(Trial.annotation)?.utf8.contains(text) == true }
        guard !waiting.isEmpty else { return }
        let next =
            waiting.contains(where: \.isControlPlane) ? nextControlPlane(in: state, objects, at: turn.now()) : nil
        func isDue(_ name: String) -> Bool { state.grants[name] != nil || name == next }
        let wrong = waiting.filter { isDue($0.objectName) != ($0.annotation(annotation) != nil) }
        // Each control plane begins with other machines. A call that fails is left to the next pass, or to the machine's timer.
        for name in wrong.map(\.objectName).shuffled().prefix(callsPerPass) {
            let call: JSONValue = isDue(name) ? .string(turn.now().formatted(.iso8601)) : .null
            _ = try? await turn.api.annotate(name, with: [annotation: call])
        }
    }

    /// Only one is called, since the others would be refused.
    private static func nextControlPlane(in state: TurnState, _ objects: [JSONValue], at now: Date) -> String? {
        let nodes = objects.map(TrialNode.init)
        let waves = Waves(nodes: nodes, state: state, now: now, rules: Set(TurnRule.allCases))
        return nodes.filter { $0.isControlPlane && $0.isWaiting }.sorted { $0.name < $1.name }.first { node in
            guard let request = node.trial, state.turns.allSatisfy({ $0.machine == node.name }) else { return false }
            return waves.objection(to: request, of: node) == nil
        }?.name
    }
}
