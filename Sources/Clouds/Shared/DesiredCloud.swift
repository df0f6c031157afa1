// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core

/// All cloud resources that a cluster needs.
package struct DesiredCloud: Sendable, Equatable {
    package var clusterName: String
    /// The machines' own network, such as `10.3.0.0/24`.
    package var networkCIDR: String
    /// The state store's URL or directory; the local cloud mounts a directory into its machines.
    package var store: String
    /// The file repository's URL or directory; the local cloud mounts a directory into its machines.
    package var fileRepository: String
    package var machines: [DesiredMachine]
    package var volumes: [DesiredVolume]
    /// Existing machines that are not desired but are kept for now.
    package var retained: Set<String>
    /// The names of the instance groups, including those without machines.
    package var groups: Set<String> = []
    /// The nodeup that new machines get from the cloud, because the file repository lacks it.
    package var nodeup: [UInt8]?
    /// The URLs of the second stores; the local cloud mounts directories into its control planes.
    package var secondStores: [String] = []
    /// The ranges of pods and Services; the local cloud lets no packet for them leave the host.
    package var clusterRanges: [String] = []
    /// What else the cloud needs for its way to launch machines.
    @Indirect package var launch = MachineLaunch.asListed

    package init(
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
package struct DesiredMachine: Sendable, Equatable {
    /// The name, unique in the cluster, which is also the host name.
    package var name: String
    package var instanceGroup: String
    package var role: InstanceRole
    package var zone: String
    /// The user-data, which is the same for all machines of a group.
    package var userData: String
    /// Files readable by root only, which the cloud delivers outside of user-data.
    package var confidential: [ConfidentialFile]
    package var labels: [String: String]
    /// The operating system; `nil` for the cloud's default.
    package var image: String?
    /// What cannot be changed once the machine is launched.
    package var launchDigest = LaunchDigest()
    /// The address of its predecessor, which it gets again if that is free.
    package var formerAddress: String?

    package init(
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
package struct ConfidentialFile: Sendable, Equatable, CustomStringConvertible {
    /// The absolute path on the machine.
    package var path: String
    package var bytes: [UInt8]

    package init(path: String, bytes: [UInt8]) {
        self.path = path
        self.bytes = bytes
    }

    /// Never contains the bytes.
    package var description: String { path }
}

/// A disk that outlives its machine.
package struct DesiredVolume: Sendable, Equatable {
    /// The name, unique in the cluster, such as `a.etcd-main`.
    package var name: String
    package var zone: String
    /// The size in GiB.
    package var size: Int
    /// The labels by which protokube finds the volume, such as `k8s.io/etcd/main: a/a`.
    package var labels: [String: String]
    package var machine: String

    package init(name: String, zone: String, size: Int, labels: [String: String], machine: String) {
        self.name = name
        self.zone = zone
        self.size = size
        self.labels = labels
        self.machine = machine
    }
}
