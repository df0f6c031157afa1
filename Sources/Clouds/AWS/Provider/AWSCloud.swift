// SPDX-License-Identifier: Apache-2.0
package import AWSMachine
package import CloudObjects
package import Clouds
import ClusterAPI
import Convergence
import Core

/// Amazon Web Services, where autoscaling groups launch the machines.
package struct AWSCloud: SharedAccount, APIAddressing {
    package let name = "aws"
    /// Who creates the resources.
    package var target = CloudTarget.direct
    /// The URL of the state store whose clusters these are; `nil` for any.
    package var store: String?
    /// Whether a plan of the direct target is checked against the caller's permissions and the account's quotas.
    package var checksAccount = false
    /// Whether plans are only shown, so that this check notes what it would refuse.
    package var isPreview = false
    /// The IDs of resources that a cluster's specs name, given its name.
    package var namedIDs: @Sendable (String) async throws -> Set<String> = { _ in [] }
    /// `nil` unless the objects that kops has made count as the cluster's own.
    var takeover: CloudTakeover?
    let offers = AWSOffers()
    let nameConflicts = NameConflicts()
    let client: @Sendable (String) async throws -> AWSClient
    /// What `apply` starts from instead of looking again.
    private var trusted: (any CloudSnapshot)?

    /// - Parameter client: Returns a client for the region of a cluster, given its name.
    package init(client: @escaping @Sendable (String) async throws -> AWSClient) { self.client = client }

    package func snapshot(of clusterName: String) async throws -> any CloudSnapshot { try await look(at: clusterName) }

    package func trusting(_ snapshot: (any CloudSnapshot)?) -> AWSCloud {
        var cloud = self
        cloud.trusted = snapshot
        return cloud
    }

    package func apply(
        _ desired: DesiredCloud,
        approved: [PlanEntry],
        progress: @Sendable (PlanEntry) -> Void
    ) async throws {
        let found = if let known = trusted as? AWSSnapshot { known } else { try await look(at: desired.clusterName) }
        let work = try await found.work(for: desired)
        let target = work.target
        try target.check(approved: approved)
        // Trimming deletes instances and may wait for minutes, so it must not start unannounced.
        let trimmed = found.groupsToTrim(to: work.groups)
        let early = target.changes.filter { $0.kind == AutoscalingGroup.kind && trimmed.contains($0.name) }
        for change in early { progress(change) }
        try await found.trim(to: work.groups)
        if case .byGroups(let launch) = desired.launch, launch.isRerun { await found.account.doubtAbsences() }
        let account = found.account
        do {
            try await target.apply(on: account, reader: account, approved: approved, options: account.convergeOptions) {
                change in
                if !early.contains(change) { progress(change) }
            }
        } catch let failure as Failure {
            throw EBSVolume.explaining(failure)
        }
        try work.files?.write(progress)
        try await tagSubnets(for: desired, beside: found, approved: approved, progress: progress)
    }

    private func tagSubnets(
        for desired: DesiredCloud,
        beside found: AWSSnapshot,
        approved: [PlanEntry],
        progress: (PlanEntry) -> Void
    ) async throws {
        guard approved.contains(where: { $0.kind == SubnetTagging.kind }),
            let tagging = try await found.subnetTagging(for: desired)
        else { return }
        for edit in tagging.edits where approved.contains(where: { $0.resource == edit.entry.resource }) {
            var entry = edit.entry
            entry.refusal = try await tagging.apply(edit)
            progress(entry)
        }
    }

    package func delete(_ clusterName: String, progress: @Sendable (PlanEntry) -> Void) async throws {
        _ = try await deleteOwn(of: clusterName, progress: progress)
    }

    package func account(for clusterName: String) async throws -> String {
        try await AWSAccount(client: client(clusterName), cluster: clusterName).number()
    }

    package func deleteOwn(of clusterName: String, progress: @Sendable (PlanEntry) -> Void) async throws -> [String] {
        let found = try await look(at: clusterName, isForDeletion: true)
        let deletion = try await ClusterDeletion(of: found)
        try await deletion.run(progress)
        try await deletion.confirm()
        var remains = deletion.remains
        let tagging = SubnetTagging(removingFrom: found)
        for edit in tagging.edits {
            if let refusal = try await tagging.apply(edit) { remains.append(refusal) } else { progress(edit.entry) }
        }
        return remains
    }

    /// Throws where `delete` would, before it deletes anything.
    package func inventory(toDelete clusterName: String) async throws -> CloudInventory {
        let found = try await look(at: clusterName, isForDeletion: true)
        var inventory = try await ClusterDeletion(of: found).inventory()
        inventory.others += SubnetTagging(removingFrom: found).edits.map { [SubnetTagging.kind, $0.subnet, $0.subnet] }
        inventory.location = try await found.location()
        return inventory
    }

    /// The machines, with a single call.
    package func machines(of clusterName: String) async throws -> [CloudInventory.Machine] {
        try await client(clusterName).instances(of: clusterName).map { CloudInventory.Machine($0) }
    }

    /// The DNS name of the API servers' load balancer; `nil` before it exists.
    package func apiBalancer(of clusterName: String) async throws -> String? {
        let account = AWSAccount(client: try await client(clusterName), cluster: clusterName)
        return try await LoadBalancer.all(in: account).first {
            $0.name == BalancedService.api.balancer(of: clusterName)
        }?
        .address.name
    }

    /// Throws if what has the cluster's tag is not this cluster.
    func look(at cluster: String, isForDeletion: Bool = false) async throws -> AWSSnapshot {
        let found = try await AWSSnapshot(of: connect(to: cluster, isForDeletion: isForDeletion), in: self)
        try found.ownership.check(store: store, target: nil)
        return found
    }

    func connect(to cluster: String, isForDeletion: Bool) async throws -> AWSAccount {
        AWSAccount(
            client: try await client(cluster),
            cluster: cluster,
            isForDeletion: isForDeletion,
            borrowed: isForDeletion ? try await namedIDs(cluster) : [],
            adoptsFromKops: takeover != nil
        )
    }
}

extension AWSAccount {
    nonisolated var convergeOptions: ConvergeOptions { ConvergeOptions(width: 8, clock: client.clock) }
}
