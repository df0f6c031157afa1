// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core

/// A cluster whose objects in the cloud are being taken over from kops.
package struct CloudTakeover: Sendable {
    package let cluster: Cluster

    package init(of cluster: Cluster) { self.cluster = cluster }
}

/// What a cloud has of a cluster that kops runs.
package struct KopsSurvey: Sendable {
    /// What keeps it from being taken over, each with what to do under kops first.
    package var obstacles: [String] = []
    package var warnings: [String] = []
    /// The fields of the spec that keep its objects as they are.
    package var settings: JSONValue = [:]
    /// The IDs of etcd's volumes, by their names.
    package var volumes: [String: String] = [:]
    package var machines: [CloudInventory.Machine] = []

    package init() {}
}

/// A cloud in which a running cluster can be taken over from kops, and given back.
///
/// Every operation can be repeated. `before` is what ``state(of:)`` has returned before anything was changed.
package protocol KopsAdopting: APIAddressing, Autoscaling {
    /// The kinds of object that a takeover must find, and must not delete.
    var kindsToKeep: Set<String> { get }
    /// A module in Python whose class `Folder`, given these arguments, has `get` and `put` with a machine's own rights.
    func storeModule(for folder: String, of clusterName: String) async throws -> (source: [UInt8], arguments: [String])

    /// Only reads.
    func survey(of cluster: Cluster) async throws -> KopsSurvey
    /// All that a switch may change.
    func state(of cluster: Cluster) async throws -> JSONValue

    /// Tries, without any effect, the writes that come after the freeze, and returns a line for each that would be refused.
    func refusedWrites(of clusterName: String) async throws -> [String]
    /// What a snapshot has beyond what is desired, apart from what kops has made for itself.
    func additions(in found: (any CloudSnapshot)?, beside desired: DesiredCloud) async throws -> CloudAdditions

    func suspendLaunches(of clusterName: String) async throws
    /// Has each group of the control plane launch a second machine.
    func launchSuccessors(of clusterName: String, before: JSONValue) async throws
    /// Lets the groups of some roles launch again that did so before; those of the control plane first get their old size.
    func resumeLaunches(of clusterName: String, for roles: [InstanceRole], before: JSONValue) async throws
    /// Terminates machines without draining them, and returns those that still run.
    func terminate(_ machines: [String], of clusterName: String) async throws -> [String]
    /// Hides kops' volumes from both tools.
    func parkVolumes(of clusterName: String, before: JSONValue) async throws
    /// Gives back what kops' control planes need to start, which disturbs no running machine.
    func restoreLaunches(of clusterName: String, to before: JSONValue) async throws
    /// Gives back the DNS records of kops that are missing.
    func restoreRecords(of clusterName: String, to before: JSONValue) async throws
    /// Undoes the rest of the switch, apart from the suspended launches, once our machines are gone.
    ///
    /// - Returns: The IDs of our own volumes, if they are to be kept.
    func restore(_ clusterName: String, to before: JSONValue, keepingVolumes: Bool) async throws -> [String]
    /// Deletes what has served only kops and would be in the way, and returns a line for each object of kops that stays.
    func clearAfterKops(_ cluster: Cluster, before: JSONValue) async throws -> [String]
}
