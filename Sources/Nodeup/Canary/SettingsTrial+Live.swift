// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import Peers
import Turns

extension SettingsTrial {
    typealias Maker = (NodeInputs, NodeConfig?, InputsRun, GenerationWatch) async throws -> SettingsTrial

    /// The trial of a real machine, which has run with `former` so far.
    init(of inputs: NodeInputs, after former: NodeConfig?, with run: InputsRun, watch: GenerationWatch) async throws {
        var run = run
        let node = run.node
        let boot = inputs.boot
        let turn = Self.turn(of: inputs, after: former ?? inputs.config, on: node)
        let admission = TrialAdmission(of: boot.instance, at: boot.address, role: inputs.config.role, turn: turn)
        let board = inputs.config.hasSeveralControlPlanes ? TrialBoard(of: inputs.config, in: run.store, on: node) : nil
        let site = try await MachineGateSite(node: node, clock: ContinuousClock(), board: board) {
            let probe = ControlPlaneProbe(of: former ?? inputs.config, on: node, http: CurlClient())
            return (try? await probe.client(at: boot.address).healthz()) != nil
        }
        let gate = ChangeGate(admission: admission, site: site)
        let reachability = Reachability(gate: gate) { inputs in
            try await ControlPlaneProbe(of: inputs.config, on: node, http: CurlClient()).links(of: boot.address)
        }
        var upgrade = NodeupUpgrade(node: node)
        upgrade.fetch = { [store = run.store] program, inputs in
            try await Downloads(http: CurlClient()).fetch(["nodeup": program], for: inputs, from: store, to: node)
        }
        self.init(
            node: node,
            reporter: run.reporter,
            gate: gate,
            reachability: reachability,
            upgrade: upgrade,
            clock: ContinuousClock(),
            isSuperseded: { watch.hasNewer },
            context: { ProbeContext(required: try NodeRequirements($0), node: node) },
            apply: { inputs in
                // The way back is in no plan.
                defer { run.request.expected = nil }
                return try await run.apply(inputs, isOnTrial: true)
            }
        )
    }

    /// Each request has a connection of its own, since the trial may have cut the last one.
    private static func turn(
        of inputs: NodeInputs,
        after former: NodeConfig,
        on node: any NodeReader
    ) -> ControlPlaneTurn {
        guard inputs.config.role == .controlPlane else {
            let api = AgentTurnAPI { try await inputs.apiClient(on: node, http: CurlClient()) }
            return ControlPlaneTurn(api: api) { Date() }
        }
        let config = former.keepingEtcd(of: inputs.config)
        let probe: @Sendable () -> ControlPlaneProbe = { ControlPlaneProbe(of: config, on: node, http: CurlClient()) }
        let api = AgentTurnAPI {
            try await probe().client(at: nil)
        } or: {
            try await probe().clients(beginningWith: inputs.boot.address)
        }
        var turn = ControlPlaneTurn(api: api) { Date() }
        turn.survey = { try await probe().survey() }
        return turn
    }
}

extension NodeConfig {
    /// This configuration without the etcd clusters and members that another one drops, for which nobody may wait.
    fileprivate func keepingEtcd(of next: NodeConfig) -> NodeConfig {
        var config = self
        config.controlPlane?.parkedMembers = next.controlPlane?.parkedMembers
        config.controlPlane?.etcdClusters = (controlPlane?.etcdClusters ?? []).compactMap { etcd in
            guard let members = next.controlPlane?.etcd(etcd.name)?.members else { return nil }
            var etcd = etcd
            etcd.members = etcd.members.filter(members.contains)
            return etcd
        }
        return config
    }
}
