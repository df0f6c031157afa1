// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import HTTP
import NodeAPI
import NodeBuilders
import Peers
import StateStore
import Turns

extension Run {
    /// The control planes' turn, through this machine's API server or else another's.
    func controlPlaneTurn() -> ControlPlaneTurn {
        let nodeState = NodeState(node: node)
        let timeouts = Timeouts(connect: .seconds(2), total: .seconds(8), stall: .seconds(8))
        let server = LocalAPIServer(nodeState: nodeState, http: http, timeouts: timeouts)
        let api = AgentTurnAPI {
            try await server.client()
        } or: {
            try await nodeState.controlPlaneCount() > 1 ? server.others() : []
        }
        var turn = ControlPlaneTurn(api: api) { Date() }
        turn.survey = { try await ControlPlaneProbe(of: nodeState.inputs().config, on: node, http: http).survey() }
        return turn
    }

    func doorbellStep(_ watches: ClusterWatches) -> DoorbellStep {
        let nodeState = NodeState(node: node)
        return DoorbellStep(
            api: controlPlaneTurn().api,
            generation: { try await nodeState.inputs().followed.number },
            machines: { try await watches.nodes.all().count }
        )
    }

    func turnStep(_ places: [EtcdPlace], _ watches: ClusterWatches, _ reporter: Reporter) -> TurnStep {
        let turn = controlPlaneTurn()
        let server = LocalAPIServer(nodeState: NodeState(node: node), http: http, nodes: watches.nodes)
        return TurnStep(
            turn: turn,
            waves: WaveKeeper(turn: turn) { try await PortProbe.open(among: $0) },
            identity: boot.instance,
            nodes: { try await server.nodes() },
            hasRecovered: {
                for place in places where place.trial.value?.isOnTrial == true { return false }
                for place in places where await !place.serves() { return false }
                return (try? await server.ready()) != nil
            },
            reports: { await reporter.sees($0) }
        )
    }
}
