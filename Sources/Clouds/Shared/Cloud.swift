// SPDX-License-Identifier: Apache-2.0
public import CloudObjects
public import ClusterAPI

/// A provider of machines, networks and volumes.
///
/// Cloud resources are objects for the engine that also converges machines, so their plans are printed and
/// applied, and fail, in the same way.
public protocol Cloud: Sendable {
    /// The name used in specifications, such as `local`.
    var name: String { get }
    /// Looks at the existing resources of a cluster, at each of them once.
    func snapshot(of clusterName: String) async throws -> any CloudSnapshot
    /// This cloud, which may apply changes to a snapshot that cannot have become outdated instead of looking again.
    func trusting(_ snapshot: (any CloudSnapshot)?) -> Self
    /// Establishes `desired` with changes that were approved; existing machines keep running.
    ///
    /// - Throws: `Failure` `plan-outdated` if any other change is needed.
    func apply(
        _ desired: DesiredCloud,
        approved: [PlanEntry],
        progress: @Sendable (PlanEntry) -> Void
    ) async throws
    /// Makes sure that these machines could be launched, before their predecessors are given up.
    ///
    /// - Returns: The directory of each instance group's image, if this host has it.
    func prepare(_ desired: DesiredCloud) async throws -> [String: String]
    /// The resources that deleting a cluster would remove; throws if something stands in the way.
    func inventory(toDelete clusterName: String) async throws -> CloudInventory
    /// Deletes all resources of a cluster, and reports each once it is gone; can be repeated safely.
    func delete(_ clusterName: String, progress: @Sendable (PlanEntry) -> Void) async throws
}

extension Cloud {
    /// Ignores the snapshot, for clouds in which another look costs little.
    public func trusting(_ snapshot: (any CloudSnapshot)?) -> Self { self }

    /// Does nothing, for clouds that have their images at hand.
    public func prepare(_ desired: DesiredCloud) async throws -> [String: String] { [:] }

    /// All existing resources, for clouds in which nobody else can depend on them.
    public func inventory(toDelete clusterName: String) async throws -> CloudInventory {
        try await inventory(of: clusterName)
    }

    /// The existing resources of a cluster.
    public func inventory(of clusterName: String) async throws -> CloudInventory {
        try await snapshot(of: clusterName).inventory
    }
}

/// The resources of a cluster as they were found.
public protocol CloudSnapshot: Sendable {
    /// What there is.
    var inventory: CloudInventory { get }
    /// The changes that would establish `desired`, sorted, such as `create machine nodes-1`; empty if there are none.
    func plan(_ desired: DesiredCloud) async throws -> [PlanEntry]

    /// Where the resources are; `nil` for a cloud without accounts.
    func location() async -> CloudLocation?
}

extension CloudSnapshot {
    /// Returns `nil`.
    public func location() async -> CloudLocation? { nil }
}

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
    /// What a cloud whose groups launch the machines needs instead of machines and volumes.
    package var launch: GroupLaunch?
    /// What a cloud needs besides the machines if they are launched with tickets.
    package var tickets: TicketLaunch?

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
    /// What cannot be changed once the machine is launched, by a name that people can read.
    public var template: [String: String] = [:]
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
