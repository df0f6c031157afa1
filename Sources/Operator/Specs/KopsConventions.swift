// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
package import Foundation
import StateStore

/// Gives a new cluster kops' conventions, and keeps them when a later file does not mention them.
package enum KopsConventions {
    /// The declaration with the conventions and the time of creation, unless the store knows its cluster.
    package static func adding(
        to declaration: Declaration,
        in repository: ClusterRepository,
        now: Date
    ) async throws -> Declaration {
        let name = declaration.clusterName
        guard var cluster = declaration.cluster, try await !repository.hasSpec(name) else { return declaration }
        // A cluster that has lost its spec is not new.
        let generations = try await repository.store.list(ClusterLayout(clusterName: name).generations())
        guard generations.isEmpty else { return declaration }
        cluster.metadata.annotations.merge([Cluster.conventionsAnnotation: "kops"]) { stated, _ in stated }
        let usesExisting = cluster.spec.networkID != nil || cluster.spec.subnets.contains { $0.id != nil }
        if usesExisting, repository.providers.of(cluster)?.support.cluster["DisableSubnetTags"] != nil {
            cluster.metadata.annotations.merge([Cluster.subnetTagsAnnotation: "true"]) { stated, _ in stated }
        }
        cluster.metadata.creationTimestamp = cluster.metadata.creationTimestamp ?? now.formatted(.iso8601)
        return declaration.replacing(cluster)
    }

    /// The cluster as kops prints it, with the place that scripts read the state store from.
    package static func showing(_ cluster: Cluster, in repository: ClusterRepository) -> Cluster {
        var shown = cluster
        shown.spec.configBase = cluster.spec.configBase ?? folder(of: cluster.metadata.name, in: repository)
        return shown
    }

    /// The declaration without what only ``showing(_:in:)`` has added, so that printed specs change nothing.
    ///
    /// Throws if a script has taken the cluster's own folder for the state store.
    package static func reading(
        _ declaration: Declaration,
        in repository: ClusterRepository
    ) async throws -> Declaration {
        let name = declaration.clusterName
        guard var cluster = declaration.cluster, let base = cluster.spec.configBase else { return declaration }
        if base == repository.store.url.prefix(while: { $0 != "?" }), base.hasSuffix("/\(name)"),
            try await repository.store.read(StoreKey("spec/cluster.json")) != nil, try await !repository.hasSpec(name)
        {
            throw CommandFailure(
                "\(base) is the folder of the cluster \(name), and not a state store",
                remedy: "use \(base.dropLast(name.count + 1)) as the state store"
            )
        }
        guard base == folder(of: name, in: repository),
            let stored = try await unlessDamaged({ try await repository.cluster(name) }),
            stored.spec.configBase == nil
        else { return declaration }
        cluster.spec.configBase = nil
        return declaration.replacing(cluster)
    }

    private static func folder(of cluster: String, in repository: ClusterRepository) -> String {
        "\(repository.store.url.prefix { $0 != "?" })/\(cluster)"
    }

    /// An object with what its stored version got at its creation, as far as it says nothing about that.
    static func keeping(in object: APIObject, from stored: JSONValue?) -> APIObject {
        let key = Cluster.conventionsAnnotation
        guard case .cluster = object, let metadata = stored?["metadata"],
            let chosen = metadata["annotations"]?[key]?.string
        else { return object }
        var object = object
        object.metadata.annotations.merge([key: chosen]) { stated, _ in stated }
        if let tagging = metadata["annotations"]?[Cluster.subnetTagsAnnotation]?.string {
            object.metadata.annotations.merge([Cluster.subnetTagsAnnotation: tagging]) { stated, _ in stated }
        }
        object.metadata.creationTimestamp = object.metadata.creationTimestamp ?? metadata["creationTimestamp"]?.string
        return object
    }
}
