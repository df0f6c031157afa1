// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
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
        cluster.metadata.creationTimestamp = cluster.metadata.creationTimestamp ?? now.formatted(.iso8601)
        return Declaration(
            clusterName: name,
            objects: [.cluster(cluster)] + declaration.others,
            source: declaration.source,
            isShared: declaration.isShared
        )
    }

    /// An object with what its stored version got at its creation, as far as it says nothing about that.
    static func keeping(in object: APIObject, from stored: JSONValue?) -> APIObject {
        let key = Cluster.conventionsAnnotation
        guard case .cluster = object, let metadata = stored?["metadata"],
            let chosen = metadata["annotations"]?[key]?.string
        else { return object }
        var object = object
        object.metadata.annotations.merge([key: chosen]) { stated, _ in stated }
        object.metadata.creationTimestamp = object.metadata.creationTimestamp ?? metadata["creationTimestamp"]?.string
        return object
    }
}
