// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Machines
import NodeBuilders
import StateStore

/// The instance groups that an update leaves as they were published.
struct HeldGroups: Sendable {
    /// The published spec of each, by its name in a generation; `nil` for a group that is new.
    private var specs: [String: [UInt8]?] = [:]
    private var configs: [String: NodeConfig] = [:]
    /// Their stored specs that stay unpublished.
    private var drafts: [StoreKey: StoredObject] = [:]

    init() {}

    init(
        _ groups: [InstanceGroup],
        of cluster: String,
        asIn current: Generation,
        stored: [String: StoredObject]
    ) async throws {
        for group in groups.map(\.metadata.name) {
            let name = "spec/instancegroups/\(group).json"
            let published = current.manifest.objects[name] == nil ? nil : try await current.object(named: name)
            specs[name] = .some(published)
            if stored[name]?.bytes != published { drafts[try StoreKey("\(cluster)/\(name)")] = stored[name] }
            if current.manifest.objects["nodes/\(group).json"] != nil {
                configs[group] = try await NodeConfig("nodes/\(group).json", in: current)
            }
        }
    }

    /// The specs to publish.
    func applied(to stored: [String: StoredObject]) -> [String: [UInt8]] {
        specs.reduce(into: stored.mapValues(\.bytes)) { $0[$1.key] = $1.value }
    }

    /// A held group keeps its settings, but follows in what the whole cluster must agree on.
    func applied(to new: NodeConfig) -> NodeConfig {
        configs[new.instanceGroup]?.taking(from: new, where: \.isShared) ?? new
    }

    /// Writes the unpublished specs again after a generation, so that the next update does not take them for old copies.
    func renewDrafts(in store: any StateStore) async throws {
        for (key, draft) in drafts {
            // Whoever has changed it meanwhile has renewed it.
            do { try await store.write(draft.bytes, to: key, when: .version(draft.version)) } catch StoreError.conflict
            {}
        }
    }
}

extension UpdateRequest {
    /// The request that leaves all other instance groups as they were published.
    package func limited(to groups: Set<String>) async throws -> UpdateRequest {
        let name = cluster.name
        let others = (cluster.groups + cluster.bastions).filter { !groups.contains($0.metadata.name) }
        guard !others.isEmpty else { return self }
        let generations = try await repository.generations(of: name)
        guard try await generations.head() != nil else {
            throw CommandFailure(
                "the first update of \(name) has to include all instance groups",
                remedy: "leave out --instance-group and --instance-group-roles"
            )
        }
        let current = try await generations.current()
        let before = try await PastGeneration(current).resolvedToInspect(name, beside: repository)
        let isShared =
            ClusterVersions(before) != ClusterVersions(cluster)
            || before.cluster.spec.etcdClusters != cluster.cluster.spec.etcdClusters
        if isShared, let plane = others.first(where: { $0.spec.role == SpecRole(.controlPlane) }) {
            throw CommandFailure(
                "a change of releases or of etcd cannot leave out the control plane \(plane.metadata.name)",
                remedy: "first run kopslite update cluster \(name) --instance-group-roles control-plane --yes"
            )
        }
        if cluster.cluster.spec.assets?.sealed == true, before.cluster != cluster.cluster {
            throw CommandFailure(
                "with sealed assets, a change of the Cluster cannot leave out a group",
                remedy: "update all instance groups"
            )
        }
        let stored = try await repository.authenticSpecs(name)
        let held = try await HeldGroups(others, of: name, asIn: current, stored: stored)
        let resolved = try await Rehearsal(beside: repository).resolved(held.applied(to: stored), of: name)
        let limited = try await repository.withHosts(resolved)
        return UpdateRequest(repository: repository, cluster: limited, source: .limited(held), options: options)
    }
}
