// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
package import ClusterState
import Core
import StateStore

/// What it takes to delete instance groups.
package enum GroupDeletion {
    /// The cluster has no machines, or they wait for further edits, so only its specs change, in the view that shows this.
    case specs(ObjectChanges, in: ClusterRepository)
    /// An update changes the specs and removes the machines.
    case update(UpdateRequest)

    package static func plan(
        _ groups: [String],
        of name: String,
        in repository: ClusterRepository,
        options: UpdateOptions,
        _ world: any World
    ) async throws -> GroupDeletion {
        // The update checks only the specs that the edit replaces, so everything has to come from those.
        let view = try await repository.pinned(name)
        let cluster = try await view.existing(name)
        let before = try await view.authenticSpecs(name)
        let followed = try await existing(name, cluster, in: view, world)
        let change = try await PendingChange(DeclarationEdit.subject(deleting: groups), of: name, in: view)
        let removal = GroupRemoval(
            cluster: cluster,
            groups: try await view.groups(of: name),
            names: groups,
            followed: followed + (change.unfinished == nil ? [] : groups),
            providers: view.providers
        )
        let rest = try removal.rest()
        let edit = try edit(of: name, from: before, to: rest.cluster, without: groups)
        // The head may be lost although there are machines.
        guard !followed.isEmpty else { return .specs(edit.changes, in: view) }
        let check = ClusterCheck(
            cluster: rest.cluster,
            groups: rest.groups,
            store: repository.store.url,
            clouds: repository.providers.rules
        )
        // Only a control plane's members show later that its group was deleted, and not lost.
        let planes = removal.groups.filter { $0.spec.role.role == .controlPlane }.map(\.metadata.name)
        let canWait = groups.allSatisfy { planes.contains($0) || !followed.contains($0) }
        if canWait, !check.remainingSteps().isEmpty, check.refusals().isEmpty {
            let replay = ReplayCheck(UpdateCommands(clusterName: name), specs: before, in: view)
            if let failure = try await replay.failure() { throw failure }
            return .specs(edit.changes, in: view)
        }
        let resolved = try await view.withSSHCredential(
            ResolvedCluster(
                rest.cluster,
                groups: rest.groups,
                store: repository.store.url,
                clouds: repository.providers.rules
            )
        )
        try await refuseParking(of: resolved, in: repository, world)
        let remaining = try await repository.withHosts(resolved)
        return .update(UpdateRequest(repository: repository, cluster: remaining, source: .edit(edit), options: options))
    }

    /// The deletion applies the edits that wait, but nobody who deletes a group expects the API to stop.
    private static func refuseParking(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws {
        guard cluster.isParked else { return }
        let cloud = try world.cloud(named: cluster.cluster.spec.cloudProvider, for: repository)
        let launched = try await cloud.inventory(of: cluster.name).machines
        guard !Parking(of: cluster, among: launched).controlPlanes.isEmpty else { return }
        throw CommandFailure(
            "deleting a group would also park \(cluster.name), because its control planes have been given the size 0",
            remedy: "restore their sizes, or park it first: kopslite update cluster \(cluster.name)"
        )
    }

    /// The groups that machines or other resources belong to, whether they have a spec or not.
    private static func existing(
        _ name: String,
        _ cluster: Cluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [String] {
        let published = try await CurrentConfiguration(of: name, in: repository)?.nodes.keys.sorted() ?? []
        let cloud: any Cloud
        // A draft can be edited without the cloud's credentials.
        do { cloud = try world.cloud(named: cluster.spec.cloudProvider, for: repository) } catch
            where published.isEmpty
        { return [] }
        let found = try await cloud.inventory(of: name)
        // An interrupted deletion leaves the addresses of the group's machines.
        let addresses = try await MachineAddresses(store: repository.store, layout: ClusterLayout(clusterName: name))
            .all()
        let departed = addresses.keys.compactMap { $0.wholeMatch(of: /(.+)-[0-9]+b?/).map { String($0.1) } }
        return Set(published + found.machines.map(\.instanceGroup) + found.groups + departed).sorted()
    }

    private static func edit(
        of name: String,
        from before: [String: StoredObject],
        to cluster: Cluster,
        without groups: [String]
    ) throws -> DeclarationEdit {
        var declared = before.mapValues(\.bytes)
        for group in groups { declared["spec/instancegroups/\(group).json"] = nil }
        let document = APIObject.cluster(cluster).document
        // Writing the same spec in another form would count as a change.
        if let old = declared["spec/cluster.json"].flatMap({ try? JSONValue(parsing: $0) }), old != document {
            declared["spec/cluster.json"] = try document.encoded()
        }
        return try DeclarationEdit(of: name, from: before, to: declared, deletedGroups: groups)
    }
}
