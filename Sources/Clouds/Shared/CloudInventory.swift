// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import FoundationEssentials

/// The existing resources of a cluster.
package struct CloudInventory: Sendable, Equatable {
    package struct Machine: Sendable, Equatable {
        /// The name, unique in the cluster.
        package var name: String
        package var instanceGroup: String
        package var role: InstanceRole
        package var zone: String
        /// The IPv4 address in the machines' network.
        package var address: String
        /// `running` or `stopped`.
        package var state: String
        /// When it was last started; `nil` if it is stopped or the cloud does not know.
        package var launched: Date?
        /// The ``DesiredMachine/launchDigest`` that it was launched from; empty if the cloud does not know.
        package var launchDigest = LaunchDigest()
        /// The address at which operators reach it, if that is another one.
        package var publicAddress: String?
        /// Whether a rolling update has taken it out of a group that launches machines by itself.
        package var isDetached = false
        /// Whether its group in the cloud no longer launches machines in its subnet.
        package var isOutsideItsGroup = false
        /// The cloud's name for its size; `nil` if the cloud does not say.
        package var machineType: String?

        package init(
            name: String,
            instanceGroup: String,
            role: InstanceRole,
            zone: String,
            address: String,
            state: String,
            launched: Date? = nil
        ) {
            self.name = name
            self.instanceGroup = instanceGroup
            self.role = role
            self.zone = zone
            self.address = address
            self.state = state
            self.launched = launched
        }
    }

    package var machines: [Machine]
    package var volumes: [String]
    /// The networks, by the names that the cloud uses.
    package var networks: [String]
    /// The instance groups that have resources of their own, which may outlast their machines.
    package var groups: [String] = []
    /// The kind, name and ID of everything else that a deletion would remove.
    package var others: [[String]] = []
    /// A line for each resource with the cluster's tags that a deletion would leave.
    package var remains: [String] = []
    /// Where a deletion would take place.
    package var location: CloudLocation?

    package init(machines: [Machine] = [], volumes: [String] = [], networks: [String] = []) {
        self.machines = machines
        self.volumes = volumes
        self.networks = networks
    }
}
