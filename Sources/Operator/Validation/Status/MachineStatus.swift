// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import Machines

/// One machine as `status` shows it; what is `nil` is not known.
package struct MachineStatus: Sendable {
    package let name: String
    package let role: String
    package let address: String?
    /// `ready`, `not-ready`, `not-joined`, `missing`, `unknown`, or the cloud's word for a machine that does not run.
    package let state: String
    /// The phase of its agents, as they have last reported it.
    package let phase: String?
    /// The release of its kubelet, or without the API the one that nodeup has last reported.
    package let release: String?
    package let isCordoned: Bool?
    package let disk: NodeDisk?

    /// All machines that exist or should; those with problems come first, then those with warnings, then control planes.
    static func all(in validation: ClusterValidation, judgedBy report: ValidationReport) -> [MachineStatus] {
        let observation = validation.observation
        var roles: [String: String] = [:]
        for node in validation.nodes { roles[node.row.name] = node.row.role }
        for agent in observation.board.reports { roles[agent.instance] = agent.role?.rawValue ?? roles[agent.instance] }
        for machine in validation.cluster.machines { roles[machine.name] = machine.role.rawValue }
        for machine in observation.machines { roles[machine.name] = machine.role.rawValue }
        let nodes = Dictionary((observation.nodes ?? []).map { ($0.objectName, $0) }) { first, _ in first }
        let (faulty, warned) = (Set(report.problems.map(\.name)), Set(report.warnings.map(\.name)))
        func rank(_ machine: MachineStatus) -> (Int, Int, String) {
            let isFaulty = faulty.contains(machine.name) || !["ready", "unknown"].contains(machine.state)
            let need = isFaulty ? 0 : warned.contains(machine.name) || machine.isCordoned == true ? 1 : 2
            return (need, machine.role == InstanceRole.controlPlane.rawValue ? 0 : 1, machine.name)
        }
        return roles.map { MachineStatus($0.key, role: $0.value, node: nodes[$0.key], in: observation) }
            .sorted { rank($0) < rank($1) }
    }

    private init(_ name: String, role: String, node: JSONValue?, in observation: ClusterObservation) {
        let machine = observation.machinesByName[name]
        (self.name, self.role, address) = (name, role, machine?.address)
        if let machine, machine.state != "running" {
            state = machine.state
        } else if let node {
            state = ObservedNode(node, in: observation).row.isReady ? "ready" : "not-ready"
        } else if observation.nodes == nil || machine == nil && observation.cloudFailure != nil {
            state = "unknown"
        } else {
            state = machine == nil ? "missing" : "not-joined"
        }
        phase = observation.board.decisive(of: name)?.phase.rawValue
        release =
            node.flatMap { KubernetesVersion(ofKubelet: $0) }?.description
            ?? observation.board.report(of: "nodeup", on: name)?.kubernetesVersion
        isCordoned = node?.isCordoned
        disk = observation.disks[name]
    }
}
