// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI

/// A machine as kops' `get instances` shows it.
struct KopsInstance: Encodable {
    private let id, status, internalIP, externalIP, instanceGroup, machineType, state: String
    private let nodeName: String?
    private let roles: [String]

    init(_ machine: CloudInventory.Machine, status: String, state: String, hasNode: Bool, in cluster: ResolvedCluster) {
        id = machine.name
        nodeName = hasNode ? machine.name : nil
        self.status = ["Starting": "UpToDate", "Extra": "NeedsUpdate"][status] ?? status
        roles = [machine.role.rawValue]
        internalIP = machine.address
        externalIP = machine.publicAddress ?? ""
        instanceGroup = machine.instanceGroup + (machine.role == .controlPlane ? ".masters." : ".") + cluster.name
        machineType =
            machine.machineType ?? cluster.groups.first { $0.metadata.name == machine.instanceGroup }?.spec.machineType
            ?? ""
        self.state = state == "running" ? "" : state
    }

    static func table(of instances: [Self]) -> Table {
        Table(
            [
                "ID", "NODE-NAME", "STATUS", "ROLES", "STATE", "INTERNAL-IP", "EXTERNAL-IP", "INSTANCE-GROUP",
                "MACHINE-TYPE",
            ],
            rows: instances.map {
                [
                    $0.id, $0.nodeName ?? "", $0.status, $0.roles[0], $0.state, $0.internalIP, $0.externalIP,
                    $0.instanceGroup, $0.machineType,
                ]
            }
        )
    }
}
