// SPDX-License-Identifier: Apache-2.0
public import ClusterAPI

/// All cloud resources that a cluster needs.
public struct DesiredCloud: Sendable, Equatable {
    /// The name of the cluster.
    public var clusterName: String
    /// The machines' own network, such as `10.3.0.0/24`.
    public var networkCIDR: String
    /// The state store's URL or directory; the local cloud mounts a directory into its machines.
    public var store: String
    /// The file repository's URL or directory; the local cloud mounts a directory into its machines.
    public var fileRepository: String
    /// The machines.
    public var machines: [DesiredMachine]
    /// The volumes.
    public var volumes: [DesiredVolume]
    /// Existing machines that are not desired but are kept for now.
    public var retained: Set<String>
    /// The names of the instance groups, including those without machines.
    public var groups: Set<String> = []
    /// The nodeup that new machines get from the cloud, because the file repository lacks it.
    package var nodeup: [UInt8]?
    /// The URLs of the second stores; the local cloud mounts directories into its control planes.
    package var secondStores: [String] = []
    /// The ranges of pods and Services; the local cloud lets no packet for them leave the host.
    package var clusterRanges: [String] = []
    /// What else the cloud needs for its way to launch machines.
    package var launch = MachineLaunch.asListed

    /// Creates a value from its parts.
    public init(
        clusterName: String,
        networkCIDR: String,
        store: String,
        fileRepository: String,
        machines: [DesiredMachine],
        volumes: [DesiredVolume],
        retained: Set<String> = []
    ) {
        self.clusterName = clusterName
        self.networkCIDR = networkCIDR
        self.store = store
        self.fileRepository = fileRepository
        self.machines = machines
        self.volumes = volumes
        self.retained = retained
    }
}

/// How the machines of a ``DesiredCloud`` come to exist.
package enum MachineLaunch: Sendable, Equatable {
    /// The listed machines are complete, or there are none to launch.
    case asListed
    /// Groups of the cloud launch them, and none is listed.
    case byGroups(GroupLaunch)
    /// Each listed machine gets the rest of its user-data when its ticket is issued.
    case withTickets(TicketLaunch)
}

/// A machine to be created.
public struct DesiredMachine: Sendable, Equatable {
    /// The name, unique in the cluster, which is also the host name.
    public var name: String
    /// The instance group's name.
    public var instanceGroup: String
    /// The machine's role.
    public var role: InstanceRole
    /// The machine's zone.
    public var zone: String
    /// The user-data, which is the same for all machines of a group.
    public var userData: String
    /// Files readable by root only, which the cloud delivers outside of user-data.
    public var confidential: [ConfidentialFile]
    /// Labels of the machine in the cloud.
    public var labels: [String: String]
    /// The operating system; `nil` for the cloud's default.
    public var image: String?
    /// What cannot be changed once the machine is launched.
    public var launchDigest = LaunchDigest()
    /// The address of its predecessor, which it gets again if that is free.
    public var formerAddress: String?

    /// Creates a value from its parts.
    public init(
        name: String,
        instanceGroup: String,
        role: InstanceRole,
        zone: String,
        userData: String,
        confidential: [ConfidentialFile] = [],
        labels: [String: String] = [:]
    ) {
        self.name = name
        self.instanceGroup = instanceGroup
        self.role = role
        self.zone = zone
        self.userData = userData
        self.confidential = confidential
        self.labels = labels
    }
}

/// A file that contains a secret.
public struct ConfidentialFile: Sendable, Equatable, CustomStringConvertible {
    /// The absolute path on the machine.
    public var path: String
    /// The content.
    public var bytes: [UInt8]

    /// Creates a value from its parts.
    public init(path: String, bytes: [UInt8]) {
        self.path = path
        self.bytes = bytes
    }

    /// Never contains the bytes.
    public var description: String { path }
}

/// A disk that outlives its machine.
public struct DesiredVolume: Sendable, Equatable {
    /// The name, unique in the cluster, such as `a.etcd-main`.
    public var name: String
    /// The volume's zone.
    public var zone: String
    /// The size in GiB.
    public var size: Int
    /// The labels by which protokube finds the volume, such as `k8s.io/etcd/main: a/a`.
    public var labels: [String: String]
    /// The machine to which it is attached.
    public var machine: String

    /// Creates a value from its parts.
    public init(name: String, zone: String, size: Int, labels: [String: String], machine: String) {
        self.name = name
        self.zone = zone
        self.size = size
        self.labels = labels
        self.machine = machine
    }
}
