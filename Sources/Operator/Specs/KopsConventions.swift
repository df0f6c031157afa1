// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
package import Foundation
import StateStore

/// Gives a new cluster kops' conventions, and keeps them when a later file does not mention them.
package enum KopsConventions {
    /// The declaration with the conventions and the time of creation, unless the store knows its cluster.
    ///
    /// Unless `isCalledAsKops`, only a cluster that states the conventions gets anything, namely kops' defaults.
    package static func adding(
        to declaration: Declaration,
        in repository: ClusterRepository,
        isCalledAsKops: Bool,
        now: Date
    ) async throws -> Declaration {
        let name = declaration.clusterName
        guard let stated = declaration.cluster, isCalledAsKops || stated.hasKopsConventions,
            try await !repository.hasSpec(name)
        else { return declaration }
        // A cluster that has lost its spec is not new.
        guard try await !repository.store.hasGenerations(of: ClusterLayout(clusterName: name)) else {
            let bytes = try await unlessDamaged {
                try await repository.standing(of: name).generation?.object(named: "spec/cluster.json")
            }
            guard let bytes = bytes.flatMap(\.self),
                case .cluster(let kept) = try keeping(in: .cluster(stated), from: JSONValue(parsing: bytes))
            else { return declaration }
            return declaration.replacing(kept)
        }
        var cluster = stated
        cluster.metadata.annotations.merge([Cluster.conventionsAnnotation: "kops"]) { stated, _ in stated }
        if cluster.hasKopsConventions {
            cluster.metadata.annotations.merge([Cluster.kopsDefaultsAnnotation: "true"]) { stated, _ in stated }
        }
        guard isCalledAsKops else { return declaration.replacing(cluster) }
        let usesExisting = cluster.spec.networkID != nil || cluster.spec.subnets.contains { $0.id != nil }
        if usesExisting, repository.providers.of(cluster)?.support.cluster["DisableSubnetTags"] != nil {
            cluster.metadata.annotations.merge([Cluster.subnetTagsAnnotation: "true"]) { stated, _ in stated }
        }
        cluster = try cluster.replacing(
            document: AddedFields.recording(in: cluster.document, beyond: stated.document, begins: true)
        )
        cluster.metadata.creationTimestamp = cluster.metadata.creationTimestamp ?? now.formatted(.iso8601)
        return declaration.replacing(cluster)
    }

    /// The cluster as kops prints it, with the place that scripts read the state store from.
    package static func showing(_ cluster: Cluster, in repository: ClusterRepository, isFull: Bool) throws -> Cluster {
        let base = cluster.spec.configBase ?? folder(of: cluster.metadata.name, in: repository)
        let document = isFull ? cluster.document : AddedFields.hiding(in: cluster.document)
        return try cluster.replacing(document: document.setting("spec.configBase", to: .string(base)))
    }

    /// The declaration without what only ``showing(_:in:isFull:)`` has added, so that printed specs change nothing.
    ///
    /// Throws if a script has taken the cluster's own folder for the state store.
    package static func reading(
        _ declaration: Declaration,
        in repository: ClusterRepository
    ) async throws -> Declaration {
        let name = declaration.clusterName
        guard let cluster = declaration.cluster, let base = cluster.spec.configBase else { return declaration }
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
        return declaration.replacing(try cluster.editing { $0.spec.configBase = nil })
    }

    private static func folder(of cluster: String, in repository: ClusterRepository) -> String {
        "\(repository.store.url.prefix { $0 != "?" })/\(cluster)"
    }

    /// An object with what its stored version got at its creation, as far as it says nothing about that.
    static func keeping(in object: APIObject, from stored: JSONValue?) throws -> APIObject {
        guard case .cluster = object, let metadata = stored?["metadata"],
            metadata["annotations"]?[Cluster.conventionsAnnotation]?.string != nil
        else { return object }
        var object = try APIObject(tolerating: AddedFields.keeping(in: object.document, from: stored))
        for key in [Cluster.conventionsAnnotation, Cluster.subnetTagsAnnotation, Cluster.kopsDefaultsAnnotation] {
            object.metadata.annotations[key] = object.metadata.annotations[key] ?? metadata["annotations"]?[key]?.string
        }
        object.metadata.creationTimestamp = object.metadata.creationTimestamp ?? metadata["creationTimestamp"]?.string
        return object
    }
}
