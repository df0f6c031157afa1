// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterState
import Machines
import NodeAPI
import StateStore
import Turns

/// Knows the generations whose agents this release can work with, so that no revert brings back others.
///
/// The predecessor's generations do not name their release. So the first generation after them notes whether the one
/// that it replaces had such agents, and its successors pass that on.
struct AgentHistory {
    /// Newest first.
    private let generations: [Generation]

    init(_ generations: [Generation]) { self.generations = generations }

    /// The `supportedSince` of the manifest that replaces a generation; `nil` if control planes have older agents.
    static func supportedSince(after standing: GenerationHealth, beside outdated: OutdatedAgents) async throws -> Int? {
        guard !outdated.includesControlPlane else { return nil }
        let next = standing.place.number + 1
        guard let current = standing.generation else { return next }
        if let inherited = current.manifest.supportedSince { return inherited }
        return try await isOfPredecessor(current) ? current.number : next
    }

    /// The lock whose agents a revert has to keep; `nil` if it may bring back those of the chosen generation.
    func substitute(forAgentsOf chosen: Generation, _ lock: AssetLock) async throws -> AssetLock? {
        guard chosen.manifest.supportedSince == nil else { return nil }
        let marks = Set(generations.compactMap(\.manifest.supportedSince))
        for generation in generations where marks.contains(generation.number) {
            if try await supportedLock(of: generation)?.hasAgents(of: lock) == true { return nil }
        }
        for generation in generations {
            guard let newest = try await supportedLock(of: generation) else { continue }
            return newest.hasAgents(of: lock) ? nil : newest
        }
        let name = chosen.manifest.cluster
        throw CommandFailure(
            "no generation of \(name) has agents of \(FeatureLevel.predecessorRelease) or later",
            remedy: "revert with the release that has published it, or first run kopslite update cluster \(name)"
        )
    }

    /// `nil` also for a damaged generation, which must not stand in the way of a revert.
    private func supportedLock(of generation: Generation) async throws -> AssetLock? {
        do {
            if generation.manifest.supportedSince == nil, try await !Self.isOfPredecessor(generation) { return nil }
            return try await PastGeneration(generation).lock
        } catch let error where !(error is StoreError || error is CancellationError) {
            return nil
        }
    }

    /// No earlier release lets machines watch the `Doorbell`.
    private static func isOfPredecessor(_ generation: Generation) async throws -> Bool {
        let name = AddonIndex.objectName(of: "bootstrap")
        guard generation.manifest.objects[name] != nil else { return false }
        return try await generation.object(named: name).contains(Doorbell.name.utf8)
    }
}
