// SPDX-License-Identifier: Apache-2.0
package import CloudObjects
package import Clouds
package import ClusterAPI
package import StateStore

/// What the CLI does for one of the four ways in which a cluster gets its machines; `Launching` has their traits.
///
/// Updates, rolling updates and validation ask the launcher, and never which one it is. The defaults suit a cloud without
/// groups, in which an update launches each machine under a name that follows from the spec.
package protocol Launcher: Sendable {
    // MARK: Launching

    /// Those of some machines that an update has to launch itself, with what they are launched from.
    func machines(_ machines: [ResolvedMachine], from renderer: MachineRenderer) throws -> [DesiredMachine]
    /// What the cloud needs besides those machines in order to plan; it changes nothing.
    func launch(
        of machines: [DesiredMachine],
        from renderer: MachineRenderer,
        in context: LaunchContext
    ) async throws -> MachineLaunch
    /// Adds what the cloud needs only in order to make some approved changes, which have to follow at once.
    func equipping(
        _ desired: DesiredCloud,
        for changes: [PlanEntry],
        in cloud: any Cloud,
        from renderer: MachineRenderer
    ) async throws -> DesiredCloud
    /// The machines that exist, at the least cost.
    func launched(of cluster: String, in cloud: any Cloud) async throws -> [CloudInventory.Machine]
    /// What a machine should have been launched from, given what a new one would be and what it was.
    func expected(_ digest: LaunchDigest, ofMachineFrom old: LaunchDigest) -> LaunchDigest
    /// Throws unless a rolling update can replace a machine.
    func requireReplaceable(_ machine: String, of cluster: String, reason: String) throws

    // MARK: The cloud's groups

    /// The groups as they are now.
    func groups(of cluster: String, in cloud: any Cloud) async throws -> AutoscaledGroups
    /// What each group will launch its machines from once `desired` is established.
    func digests(ofGroupsIn desired: DesiredCloud, in cloud: any Cloud) async throws -> [String: LaunchDigest]
    /// What each of the found groups should launch its machines from.
    func digests(of groups: AutoscaledGroups, from renderer: MachineRenderer) throws -> [String: LaunchDigest]
    /// Takes instances out of their groups.
    func withdraw(_ withdrawal: GroupWithdrawal, of cluster: String, in cloud: any Cloud) async throws

    // MARK: Advice

    /// When a declared machine that has been deleted is there again, as a clause after "until".
    var comeback: String { get }
    /// Why no template of Terraform could launch the machines, as a clause; `nil` if it is only not written yet.
    var objectionToTemplates: String? { get }
    /// What an operator still has to do about a machine that an update has deleted.
    func advice(afterDeleting machine: String, of cluster: String, store: String) -> String?
    /// How a group gets the machines that it lacks; `nil` if that is obvious.
    func remedy(forShortGroup group: String, of cluster: String, hasMachines: Bool) -> String?
    /// What is wrong with a Node whose machine the cluster does not have; `nil` if that ends by itself.
    func problem(ofNodeWithoutMachine node: String, of cluster: String) -> String?
    /// How to restore the store's list of machines; `nil` if an update does that.
    func remedy(forLostAddressesOf cluster: String) -> String?
    /// What is wrong with the objects in the store that only this way of launching has.
    func audit(_ cluster: ResolvedCluster, in store: any StateStore) async throws -> [String]
}

extension Launcher {
    func launch(
        of machines: [DesiredMachine],
        from renderer: MachineRenderer,
        in context: LaunchContext
    ) async throws
        -> MachineLaunch
    {
        .asListed
    }

    func equipping(
        _ desired: DesiredCloud,
        for changes: [PlanEntry],
        in cloud: any Cloud,
        from renderer: MachineRenderer
    ) async throws -> DesiredCloud { desired }

    func launched(of cluster: String, in cloud: any Cloud) async throws -> [CloudInventory.Machine] {
        try await cloud.inventory(of: cluster).machines
    }

    func expected(_ digest: LaunchDigest, ofMachineFrom old: LaunchDigest) -> LaunchDigest { digest }
    func requireReplaceable(_ machine: String, of cluster: String, reason: String) throws {}

    func groups(of cluster: String, in cloud: any Cloud) async throws -> AutoscaledGroups { .init(machines: []) }
    func digests(ofGroupsIn desired: DesiredCloud, in cloud: any Cloud) async throws -> [String: LaunchDigest] { [:] }
    func digests(of groups: AutoscaledGroups, from renderer: MachineRenderer) throws -> [String: LaunchDigest] { [:] }
    func withdraw(_ withdrawal: GroupWithdrawal, of cluster: String, in cloud: any Cloud) async throws {}

    var comeback: String { "update cluster --yes creates the machine again" }
    var objectionToTemplates: String? { nil }
    func advice(afterDeleting machine: String, of cluster: String, store: String) -> String? { nil }

    func remedy(forShortGroup group: String, of cluster: String, hasMachines: Bool) -> String? {
        hasMachines ? "create them with kopslite update cluster \(cluster) --yes" : nil
    }

    func problem(ofNodeWithoutMachine node: String, of cluster: String) -> String? { nil }
    func remedy(forLostAddressesOf cluster: String) -> String? { nil }
    func audit(_ cluster: ResolvedCluster, in store: any StateStore) async throws -> [String] { [] }
}

/// Where an update stands when it tells the cloud how to launch machines.
package struct LaunchContext {
    /// The store as the update has checked it.
    let store: any StateStore
    /// The machines that the update takes out of groups that have too many.
    let retired: Set<String>
    /// What the update has yet to create.
    package var unknown: Set<GroupLaunch.Part> = []
    /// Whether an earlier run has published the same specs.
    let isRerun: Bool

    package init(store: any StateStore, retired: Set<String> = [], isRerun: Bool = false) {
        self.store = store
        self.retired = retired
        self.isRerun = isRerun
    }
}

/// The ways in which instances leave a group of the cloud's.
package enum GroupWithdrawal {
    /// The machine keeps running beside its successor.
    case detach(String)
    /// The machine is deleted, and its group gets smaller.
    case retire(String)
    /// These instances of warm pools are deleted, unless they have become machines.
    case discard([String])
}

extension CloudFacts {
    var launcher: any Launcher {
        switch launching.way {
        case .onThisHost: LocalLauncher()
        case .byGroups: GroupLauncher()
        case .withTickets: TicketLauncher()
        case .byEnrollment: EnrollmentLauncher()
        }
    }
}

extension ResolvedCluster {
    package var launcher: any Launcher { facts.launcher }
}
