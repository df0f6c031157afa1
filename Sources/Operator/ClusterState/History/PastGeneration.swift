// SPDX-License-Identifier: Apache-2.0
package import CloudObjects
import Clouds
package import ClusterAPI
import Foundation
package import StateStore

/// The specs and files of an earlier generation to revert to.
///
/// The current keys are kept, because a distrusted certificate must not come back with an old spec.
package struct PastGeneration: Sendable {
    package let number: Int
    /// The specs by name, such as `spec/cluster.json`.
    package let declared: [String: [UInt8]]
    /// The add-ons as they were published.
    package let addons: PublishedAddons
    package private(set) var lock: AssetLock
    /// Whether that has other agents than the generation had.
    package private(set) var keepsAgents = false
    /// What it had where its specs are silent.
    package let defaults: PublishedDefaults?
    /// The current specs that the generation does not have, and that going back to it deletes.
    private var obsolete: Set<String> = []
    /// Those among them that were never published, so that no generation has them.
    private var unpublished: [String] = []
    /// The specs that were written since the current generation, and that stay.
    private var drafts: [String: ObjectVersion] = [:]

    /// The lines of the current specs that were never published, and that going back discards.
    package private(set) var discarded: [String] = []

    /// Reads and verifies a generation.
    ///
    /// - Throws: ``CommandFailure`` if it contains no specs; ``GenerationError``, ``StoreError``.
    package init(_ generation: Generation) async throws {
        number = generation.number
        var declared: [String: [UInt8]] = [:]
        for name in generation.manifest.objects.keys where name.hasPrefix("spec/") {
            declared[name] = try await generation.object(named: name)
        }
        guard !declared.isEmpty, generation.manifest.objects[AssetLock.objectName] != nil else {
            throw CommandFailure(
                "generation \(generation.number) does not contain the cluster's specs",
                remedy: "choose a later one: kopslite log \(generation.manifest.cluster)"
            )
        }
        self.declared = declared
        addons = try await PublishedAddons(of: generation)
        defaults = try await generation.controlPlane().map { PublishedDefaults(in: $0) }
        let bytes = try await generation.object(named: AssetLock.objectName)
        lock = try JSONDecoder().decode(AssetLock.self, from: Data(bytes))
        // nodeup does the work of the image that earlier releases had for the bridge network.
        lock.assets.removeAll { $0.name == "pod-network" }
    }

    /// Keeps the nodeup and the protokube of a later generation.
    package mutating func keepAgents(of later: AssetLock) {
        lock.assets = lock.assets.map { old in later.agents[old.name] ?? old }
        keepsAgents = true
    }

    package var message: String { "revert to generation \(number)" }

    package func resolved(_ cluster: String, beside original: ClusterRepository) async throws -> ResolvedCluster {
        try await Rehearsal(beside: original).resolved(declared, of: cluster)
    }

    /// The same without the fields that this release refuses, for whoever does not publish them again.
    package func resolvedToInspect(
        _ cluster: String,
        beside original: ClusterRepository
    ) async throws -> ResolvedCluster {
        try await ClusterResolver(in: Rehearsal(beside: original).repository(of: declared, cluster)).resolvedToInspect(
            cluster
        )
    }

    /// Decides which current specs to delete.
    ///
    /// Going back does not concern those that were never published. They stay, unless they are not valid together with
    /// the generation's, because most commands would then refuse the cluster.
    ///
    /// - Parameters:
    ///   - repository: Where the current specs are.
    ///   - cluster: The cluster's name.
    ///   - history: All generations, newest first.
    /// - Throws: ``StoreError``.
    package mutating func compare(
        with repository: ClusterRepository,
        _ cluster: String,
        since history: [Generation]
    ) async throws {
        var together = declared
        let known = try await repository.sightings(of: cluster)
        let today = try await repository.declared(cluster).sorted { $0.key < $1.key }
        for (name, object) in today where !object.isRejected && declared[name] ?? object.bytes != object.bytes {
            guard let published = try? await history.first?.object(named: name) else { continue }
            discarded += ObjectDifference(from: [name: published], to: [name: object.bytes]).lines()
        }
        for (name, object) in today where declared[name] == nil {
            if Self.isPublished(name, object, in: history) {
                obsolete.insert(name)
                continue
            }
            together[name] = object.bytes
            if !object.isRejected, !known.hasNewer(than: object, at: "\(cluster)/\(name)"),
                (try? await Rehearsal(beside: repository).resolved(together, of: cluster)) != nil
            {
                if object.writtenAfter == history.first?.number { drafts[name] = object.version }
                continue
            }
            together[name] = nil
            obsolete.insert(name)
            unpublished.append(name)
        }
    }

    /// Whether a spec is in the current generation, or unchanged in an earlier one, as after an interrupted revert.
    private static func isPublished(_ name: String, _ object: StoredObject, in history: [Generation]) -> Bool {
        let digest = ObjectVersion.digest(of: object.bytes).text
        return history.first?.manifest.objects[name] != nil || history.contains { $0.manifest.objects[name] == digest }
    }

    /// The deletions that no other revert can undo.
    package var losses: [PlanEntry] {
        let reason = "was never published, and is an older copy or not valid together with generation \(number)"
        return unpublished.map { PlanEntry(.delete, $0, notes: [reason]) }
    }

    /// What going back does to the current specs.
    package func edit(of cluster: String, in repository: ClusterRepository) async throws -> DeclarationEdit {
        let today = try await repository.declared(cluster)
        let kept: [String: [UInt8]] = today.filter { !obsolete.contains($0.key) }.mapValues(\.bytes)
        return try DeclarationEdit(of: cluster, from: today, to: kept.merging(declared) { _, past in past })
    }

    /// Replaces the current specs, unless somebody else has changed them in the meantime.
    ///
    /// Only drafts that were written after `generation`, which the update has checked and replaced, count as new.
    package func declare(_ cluster: String, over generation: Int?, in repository: ClusterRepository) async throws {
        let today = try await repository.declared(cluster)
        for (name, bytes) in declared.sorted(by: { $0.key < $1.key }) where today[name]?.bytes != bytes {
            try await repository.store.write(
                bytes,
                to: StoreKey("\(cluster)/\(name)"),
                when: today[name].map { .version($0.version) } ?? .absent
            )
        }
        // Written again, so that the next update does not take them for old copies.
        for (name, object) in today where drafts[name] == object.version && object.writtenAfter == generation {
            try await repository.store.write(
                object.bytes,
                to: StoreKey("\(cluster)/\(name)"),
                when: .version(object.version)
            )
        }
        for (name, object) in today where obsolete.contains(name) {
            try await repository.store.remove(StoreKey("\(cluster)/\(name)"), when: .version(object.version))
            guard let group = name.wholeMatch(of: /spec\/instancegroups\/([^\/]+)\.json/)?.1 else { continue }
            // Under nobody's name, because whoever goes back need not know that a group goes too.
            try await AppliedRecords(in: repository).noteDeletion(ofGroups: [String(group)], of: cluster, by: "revert")
        }
    }
}
