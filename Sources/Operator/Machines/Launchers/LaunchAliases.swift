// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
package import ClusterState
import Core
import FoundationEssentials
package import StateStore

/// Keeps machines up to date that an earlier release has launched, whose digests also cover fields that change in place.
///
/// A group goes on using such a digest for as long as its launch settings stay the same.
///
/// - Shape: JSON; the object `launch-aliases.json` of a generation, if there are any. For each group it has the former
///   digests, by the part's name and today's digest.
package enum LaunchAliases {
    package static let objectName = "launch-aliases.json"

    /// The fields of a group that earlier releases have counted too.
    private static let formerFields: [String: LaunchDigest.Part] = [
        "autoscale": .setting, "autoscalePriority": .setting, "hooks": .setting, "repair": .setting, "tasks": .setting,
        "updatePolicy": .setting, "volumeMounts": .disk,
    ]

    /// Those that a generation has, or that follow from its specs if an earlier release has published it.
    package static func of(
        _ generation: Generation?,
        for cluster: ResolvedCluster,
        in repository: ClusterRepository
    ) async throws -> [String: [String: String]] {
        guard let generation, !cluster.launching.entersMachines else { return [:] }
        if generation.manifest.objects[objectName] != nil {
            let bytes = try await generation.object(named: objectName)
            return try JSONDecoder().decode([String: [String: String]].self, from: Data(bytes))
        }
        do {
            // Only the generations of 0.3.0 and older name no nodeup.
            guard let name = generation.manifest.objects.keys.filter({ $0.hasPrefix("nodes/") }).min(),
                try await NodeConfig(name, in: generation).nodeup == nil
            else { return [:] }
            return try of(await PastGeneration(generation).resolvedToInspect(cluster.name, beside: repository))
        } catch let error where !(error is StoreError || error is CancellationError) {
            // An update has to be able to replace a damaged generation; its plan then shows the replacements.
            return [:]
        }
    }

    /// Those of a cluster as an earlier release has launched it.
    package static func of(_ cluster: ResolvedCluster) throws -> [String: [String: String]] {
        var aliases: [String: [String: String]] = [:]
        for group in cluster.groups {
            var parts = LaunchSettings(of: group, in: cluster).parts
            let present = try LaunchDigest(hashing: parts)
            for (field, part) in formerFields { parts[part]?[field] = group.document["spec"]?[field] }
            if cluster.launching.launchesSuccessors {
                let settings = cluster.cluster.spec.cloudSettings.part("cloudConfig")?.values ?? [:]
                parts[.setting]?.merge(settings) { own, _ in own }
            }
            for (part, former) in try LaunchDigest(hashing: parts).parts where former != present.parts[part] {
                aliases[group.metadata.name, default: [:]]["\(part) \(present.parts[part] ?? "")"] = former
            }
        }
        return aliases
    }

    static func applying(_ aliases: [String: String]?, to digest: LaunchDigest) -> LaunchDigest {
        LaunchDigest(Dictionary(uniqueKeysWithValues: digest.parts.map { ($0, aliases?["\($0) \($1)"] ?? $1) }))
    }
}
