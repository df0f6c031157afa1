// SPDX-License-Identifier: Apache-2.0
package import CloudObjects

/// A provider of machines, networks and volumes.
///
/// Cloud resources are objects for the engine that also converges machines, so their plans are printed and
/// applied, and fail, in the same way.
package protocol Cloud: Sendable {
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
    package func trusting(_ snapshot: (any CloudSnapshot)?) -> Self { self }

    /// Does nothing, for clouds that have their images at hand.
    package func prepare(_ desired: DesiredCloud) async throws -> [String: String] { [:] }

    /// All existing resources, for clouds in which nobody else can depend on them.
    package func inventory(toDelete clusterName: String) async throws -> CloudInventory {
        try await inventory(of: clusterName)
    }

    /// The existing resources of a cluster.
    package func inventory(of clusterName: String) async throws -> CloudInventory {
        try await snapshot(of: clusterName).inventory
    }
}

/// The resources of a cluster as they were found.
package protocol CloudSnapshot: Sendable {
    /// What there is.
    var inventory: CloudInventory { get }
    /// The changes that would establish `desired`, sorted, such as `create machine nodes-1`; empty if there are none.
    func plan(_ desired: DesiredCloud) async throws -> [PlanEntry]

    /// Where the resources are; `nil` for a cloud without accounts.
    func location() async throws -> CloudLocation?
}

extension CloudSnapshot {
    /// Returns `nil`.
    package func location() async -> CloudLocation? { nil }
}
