// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import Platform

/// The cluster as reboots and repairs see and change it; what costs a request to the store is only asked when a machine is due.
protocol MaintenanceSite: Sendable {
    var clusterName: String { get }
    var now: Date { get }
    var turns: any MachineLeases { get }

    func nodes() async throws -> [JSONValue]
    func isOpen(_ window: RebootWindow) async throws -> Bool
    func hasRollingUpdate() async throws -> Bool
    /// The restore or other operation of etcd that is ordered or under way.
    func etcdOperation() async throws -> String?
    /// The number of declared control planes, and why not all of their etcd members and API servers serve.
    func controlPlanes() async throws -> (count: Int, shortfall: String?)

    /// Takes the control planes' turn for a reboot, which ``release(_:_:)`` gives back; returns why it cannot be had.
    func takeTurn(for node: JSONValue) async throws -> String?
    /// Takes the next step of a node's drain; returns why it is not done.
    func drain(_ node: String, _ cordon: RebootCordon) async throws -> String?
    func orderReboot(of node: String, _ cordon: RebootCordon) async throws
    /// Removes the order and then the cordon, if the node has that one.
    func release(_ node: String, _ cordon: RebootCordon) async throws

    /// `nil` where no group launches machines.
    func instances() async throws -> [CloudInstance]?
    func localVolumes(on node: String) async throws -> [LocalVolume]
    /// That of nodeup.
    func report(of machine: String) async throws -> AgentStatus?
    func keep(_ report: AgentStatus, turn: Int) async throws
    func replace(_ instance: CloudInstance) async throws

    func record(_ event: NodeEvent) async throws
}

/// What one pass has read, with the rules that reboots and repairs share.
struct MaintenancePass {
    let site: any MaintenanceSite
    let rules: Set<MaintenanceRule>
    let nodes: [JSONValue]
    private(set) var state: MaintenanceState
    private var version: String?

    /// The Nodes come first, so that a cordon without a turn is certain to be left over.
    init(at site: any MaintenanceSite, rules: Set<MaintenanceRule>) async throws {
        self.site = site
        self.rules = rules
        nodes = try await site.nodes().sorted { $0.objectName < $1.objectName }
        let lease = try await site.turns.read()
        version = lease?.version
        do {
            state =
                try lease?.note.map { try JSONDecoder().decodeBounded(MaintenanceState.self, from: Array($0.utf8)) }
                ?? MaintenanceState()
        } catch {
            throw Failure(
                .permanent,
                code: "maintenance-state-damaged",
                "the Lease kopslite-maintenance in kube-system cannot be read",
                hint: "delete it while no machine reboots"
            )
        }
    }

    func node(_ name: String) -> JSONValue? { nodes.first { $0.objectName == name } }

    /// Throws if another control plane has been faster.
    mutating func change(_ edit: (inout MaintenanceState) -> Void) async throws {
        edit(&state)
        let note = String(decoding: try JSONEncoder().encode(state), as: UTF8.self)
        let lease = MachineLease(
            holder: state.turn?.machine ?? "",
            transitions: state.number,
            version: version,
            note: note
        )
        version = try await site.turns.write(lease).version
    }

    /// What an operator has begun, and nothing may get ahead of.
    func operatorsWork() async throws -> String? {
        if rules.contains(.noRollingUpdate) {
            if let node = nodes.first(where: {
                $0.isReady && $0.trueCondition(NodeConditionType.drainPending) != nil
                    || $0.annotation(NodeAnnotation.updateCordon) != nil
            }) {
                return "\(node.objectName) waits for kopslite rolling-update cluster \(site.clusterName) --yes"
            }
            if try await site.hasRollingUpdate() { return "a rolling update is not finished" }
        }
        return rules.contains(.noRestore) ? try await site.etcdOperation() : nil
    }
}
