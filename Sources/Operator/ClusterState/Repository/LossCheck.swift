// SPDX-License-Identifier: Apache-2.0
import Addons
package import ClusterAPI
import Core
import StateStore

/// Tells a spec that the store has lost from one that never was, and says how to bring it back.
package struct LossCheck {
    private let repository: ClusterRepository

    package init(in repository: ClusterRepository) { self.repository = repository }

    /// Throws if machines still run the cluster, whose spec then was lost, not deleted.
    func refuseLostDeclaration(of name: String) async throws {
        guard let number = try await headNumber(of: name) else { return try await refuseLostCluster(name) }
        throw CommandFailure(
            "the spec of \(name) is missing from \(repository.store.url), but its machines still run generation \(number)",
            remedy: await bringingBack(number, of: name)
        )
    }

    /// Throws if there are traces of a cluster that was published, although neither its spec nor its head is left.
    private func refuseLostCluster(_ name: String) async throws {
        let layout = ClusterLayout(clusterName: name)
        let traces = [try layout.generations(), try layout.statuses(), try layout.secrets(for: .controlPlane)]
        for trace in traces {
            guard try await !repository.store.list(trace).isEmpty else { continue }
            throw CommandFailure(
                reasons: [
                    "the store has lost spec/cluster.json and head of \(name), but not \(trace): its machines may still be running"
                ],
                details: [
                    "restore \(repository.store.url)/\(name)/head from a backup or an older version of the object; to restore the rest then:"
                        + " kopslite validate cluster \(name)",
                    "or recover it from an exported file or its backupStore: kopslite recover cluster \(name) --from SOURCE",
                    "only if the cluster is really gone: kopslite delete cluster \(name), which deletes its machines,"
                        + " volumes and backups as well",
                ]
            )
        }
    }

    /// The number of the current generation; `nil` if none was ever published.
    private func headNumber(of name: String) async throws -> Int? {
        do {
            return try await repository.generations(of: name).head()?.head.generation
        } catch let error as any PossibleDamage where error.isDamage {
            throw CommandFailure(
                reasons: [
                    "the spec of \(name) is missing from \(repository.store.url), and it is unknown which generation its machines"
                        + " run"
                ]
                    + CommandFailure.lines(of: error),
                details: ["restore the objects below \(repository.store.url)/\(name) from a backup of the store"]
            )
        }
    }

    /// Throws if a published instance group has no spec: it was lost, since deleting a group publishes a generation
    /// without it.
    package func refuseLostGroup(besides groups: [InstanceGroup], of name: String) async throws {
        let current = try await unlessDamaged { try await repository.generations(of: name).current() }
        guard let current else { return }
        let there = Set(groups.map { "spec/instancegroups/\($0.metadata.name).json" })
        let followed = current.manifest.objects.keys.filter { $0.hasPrefix("spec/instancegroups/") }
        var missing = Set(followed).subtracting(there)
        guard !missing.isEmpty else { return }
        let inForce = try await CurrentConfiguration(of: name, in: repository)
        for group in try await deletedControlPlanes(besides: groups, in: inForce, of: name) {
            missing.remove("spec/instancegroups/\(group).json")
        }
        guard let lost = missing.min()?.split(separator: "/").last else { return }
        throw CommandFailure(
            "the spec of instance group \(lost.dropLast(".json".count)) of \(name) is missing from \(repository.store.url), but"
                + " its machines still use it",
            remedy: await bringingBack(current.number, of: name)
                + "; delete the group afterwards if you no longer need it"
        )
    }

    /// The published control-plane groups that somebody has deleted with their members, ahead of the next update.
    package func deletedControlPlanes(
        besides groups: [InstanceGroup],
        in inForce: CurrentConfiguration?,
        of name: String
    ) async throws -> Set<String> {
        let published = (inForce?.nodes ?? [:]).filter { $0.value.role == .controlPlane }.keys
        var deleted: Set<String> = []
        for group in Set(published).subtracting(groups.map(\.metadata.name)) {
            let key = try ClusterLayout(clusterName: name).instanceGroup(group)
            guard try await AppliedRecord(of: key, in: repository.store).endsWithDeletion else { continue }
            // The group may have been created again since, and then has members.
            let members = try await repository.existing(name).spec.etcdClusters.flatMap(\.etcdMembers)
            if !members.isEmpty, !members.contains(where: { $0.instanceGroup == group }) { deleted.insert(group) }
        }
        return deleted
    }

    /// The highest generation that this operator has seen, machines report or the store has, if it is beyond a number.
    private func generation(newerThan number: Int, of name: String) async throws -> Int? {
        let stored = try await repository.store.list(ClusterLayout(clusterName: name).generations())
            .filter { $0.parts.last == "manifest.json" }.compactMap { Int($0.parts[2]) }
        let seen = try await [
            repository.memory(of: name).newest?.generation ?? 0,
            StatusBoard.read(of: name, in: repository.store).followed,
        ]
        return (stored + seen).filter { $0 > number }.max()
    }

    /// Going back needs the generation's copy of the specs; without it, `revert` and `update` would refer to each other.
    func bringingBack(_ number: Int, of name: String) async -> String {
        if let newer = await forHint({ try await generation(newerThan: number, of: name) }) {
            return
                "the head of \(name) may be an older copy, since there are signs of generation \(newer): check who can write to the"
                + " store, and restore \(repository.store.url)/\(name)/head from a backup; only if generation \(number) is the state that you want:"
                + " kopslite revert \(number) --name \(name) --yes --accept-rollback"
        }
        let isWhole = await forHint {
            try await unlessDamaged { try await hasWholeSources(repository.generations(of: name).current()) } ?? false
        }
        guard isWhole != false else {
            return
                "generation \(number) is damaged too, so restore \(repository.store.url)/\(name)/spec from a backup of the"
                + " store; or review what an older generation has in generations/N/objects/spec, and write it with"
                + " kopslite replace --force -f FILE"
        }
        return "restore it with kopslite revert \(number) --name \(name) --yes"
    }

    /// Whether a generation still has all that it was made from; throws if a part of that is damaged.
    private func hasWholeSources(_ generation: Generation) async throws -> Bool {
        let names = generation.manifest.objects.keys
        let specs = names.filter { $0.hasPrefix("spec/") }
        let addons = names.filter { name in
            AddonIndex.key(of: name).map { Addon.Origin.split($0).origin != .builtIn }
                ?? (name == AddonIndex.objectName)
        }
        for name in specs + addons + [AssetLock.objectName] { _ = try await generation.object(named: name) }
        return !specs.isEmpty
    }
}
