// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI

/// Finds the architectures for which each group needs files: that of its new machines, and those of the running ones.
package struct ArchitectureSurvey {
    let cluster: ResolvedCluster
    let inForce: CurrentConfiguration?
    /// The machines' reports; without them, every published architecture counts as running.
    var board: StatusBoard?
    package var launched: [CloudInventory.Machine] = []
    /// What the cloud says of images, by their names in the specs.
    package var images: [String: Architecture] = [:]

    package init(
        cluster: ResolvedCluster,
        inForce: CurrentConfiguration?,
        board: StatusBoard? = nil,
        launched: [CloudInventory.Machine] = [],
        images: [String: Architecture] = [:]
    ) {
        self.cluster = cluster
        self.inForce = inForce
        self.board = board
        self.launched = launched
        self.images = images
    }

    /// The cluster with the result.
    package var surveyed: ResolvedCluster {
        var result = cluster
        result.hasUnsignedImages =
            inForce?.nodes.values.contains { $0.ofNewMachines.assets["kube-proxy"] == nil } == true
        for group in cluster.groups where result.foundArchitectures[group.metadata.name] == nil {
            let published = inForce?.nodes[group.metadata.name]?.publishedArchitectures ?? []
            let running = running(in: group, among: published)
            let new = ofNewMachines(in: group, after: published, beside: running)
            result.foundArchitectures[group.metadata.name] = new + running.filter { !new.contains($0) }
        }
        return result
    }

    private func ofNewMachines(
        in group: InstanceGroup,
        after published: [Architecture],
        beside running: [Architecture]
    ) -> [Architecture] {
        if let stated = group.statedArchitectures { return stated }
        if let found = images[group.spec.image ?? ""] ?? cluster.rules.architecture(of: group.spec) { return [found] }
        var known = published
        if cluster.launching.architecture == nil {
            guard running.isEmpty else { return running }
            // An empty group brings no files of a further architecture into the cluster.
            known += Architecture.allCases.filter { kind in
                inForce?.nodes.values.contains { $0.publishedArchitectures.contains(kind) } == true
            }
        }
        return known.first.map { [$0] } ?? cluster.architectures(of: group)
    }

    /// A machine that has not reported yet may be of any published architecture.
    private func running(in group: InstanceGroup, among published: [Architecture]) -> [Architecture] {
        guard let board else { return published }
        let names = launched.filter { $0.instanceGroup == group.metadata.name }.map(\.name)
        var found: Set<Architecture> = []
        for name in names + cluster.machines(of: group).map(\.name) {
            found.formUnion(board.report(of: "nodeup", on: name).map { [$0.architecture ?? .amd64] } ?? published)
        }
        return Architecture.allCases.filter(found.contains)
    }
}

/// The architectures that a cluster's current generation has.
package struct PublishedArchitectures {
    private let repository: ClusterRepository

    package init(in repository: ClusterRepository) { self.repository = repository }

    /// A cluster's declared groups for another store, which knows nothing of the machines that were enrolled here.
    package func groupsStatingArchitectures(of cluster: ResolvedCluster) async throws -> [InstanceGroup] {
        var (declared, known) = (try await repository.groups(of: cluster.name), try await withArchitectures(cluster))
        guard cluster.launching.architecture == nil, known.architectures != [.amd64] else { return declared }
        for index in declared.indices {
            let names = known.architectures(of: declared[index]).map(\.rawValue).joined(separator: ",")
            declared[index].metadata.annotations[InstanceGroup.architecturesAnnotation] = names
        }
        return declared
    }

    /// Adds to a cluster the architectures that its current generation has, for whoever asks neither cloud nor machines.
    package func withArchitectures(_ cluster: ResolvedCluster) async throws -> ResolvedCluster {
        ArchitectureSurvey(cluster: cluster, inForce: try await CurrentConfiguration(of: cluster.name, in: repository))
            .surveyed
    }
}
