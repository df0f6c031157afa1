// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import NodeAPI
import StateStore

/// The add-ons of earlier generations.
struct AddonHistory {
    let source: AddonSource

    /// How many generations are searched for an add-on's last working objects.
    private static let depth = 200

    /// An add-on with a digest, from the newest generation that has it; `nil` if none that is intact has.
    ///
    /// The record in the cluster only chooses among what the operator has signed.
    func working(_ key: String, digest: String, before set: AddonSource.Set) async throws -> TrialRun.Working? {
        let clusterState = source.clusterState
        let boot = clusterState.boot
        let reader = GenerationReader(
            store: try clusterState.open(),
            layout: ClusterLayout(clusterName: boot.clusterName),
            trust: HeadTrust(boot.trust(after: set.followed.trust))
        )
        let name = AddonIndex.objectName(of: key)
        var next: Generation? = try await clusterState.generation(after: set.followed)
        var seen: [String] = []
        for _ in 0..<Self.depth {
            guard let generation = next else { break }
            if let stored = generation.manifest.objects[name], !seen.contains(stored),
                let json = try await unlessDamaged({ try await generation.object(named: name) })
            {
                seen.append(stored)
                let addon = try Addon(key: key, json: json)
                if addon.digest == digest {
                    let isSame = try await version(of: key, in: generation) == set.index?.addons[key]?.version
                    return TrialRun.Working(addon: addon, generation: generation.number, isSameVersion: isSame)
                }
            }
            next = try await unlessDamaged { try await reader.predecessor(of: generation) } ?? nil
        }
        return nil
    }

    private func version(of key: String, in generation: Generation) async throws -> String? {
        guard generation.manifest.objects[AddonIndex.objectName] != nil else { return nil }
        return try AddonIndex(json: await generation.object(named: AddonIndex.objectName)).addons[key]?.version
    }
}
