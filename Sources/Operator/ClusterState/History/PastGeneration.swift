// SPDX-License-Identifier: Apache-2.0
package import CloudObjects
import Clouds
package import ClusterAPI
import Core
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
    /// The specs in the store for which it was planned.
    package private(set) var planned: [String: StoredObject] = [:]
    /// The specs that were written since the current generation, and that stay.
    private var drafts: [String: ObjectVersion] = [:]

    /// The lines of the current specs that were never published, and that going back discards.
    package private(set) var discarded: [String] = []

    /// Reads and verifies a generation.
    ///
    /// - Throws: ``CommandFailure`` if it contains no specs; ``GenerationError``, ``StoreError``.
    package init(_ generation: Generation) async throws {
        number = generation.number
        let objects = try await generation.objects { $0.hasPrefix("spec/") || $0 == AssetLock.objectName }
        let declared = objects.filter { $0.key != AssetLock.objectName }
        guard !declared.isEmpty, let bytes = objects[AssetLock.objectName] else {
            throw CommandFailure(
                "generation \(generation.number) does not contain the cluster's specs",
                remedy: "choose a later one: kopslite log \(generation.manifest.cluster)"
            ).asDamage
        }
        self.declared = declared
        addons = try await PublishedAddons(of: generation)
        defaults = try await generation.controlPlane().map { PublishedDefaults(in: $0) }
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
        planned = try await repository.declared(cluster)
        let today = planned.sorted { $0.key < $1.key }
        for (name, object) in today where !object.isRejected && declared[name] ?? object.bytes != object.bytes {
            let published = try await unlessDamaged { try await history.first?.object(named: name) }
            guard let published else { continue }
            discarded += ObjectDifference(from: [name: published], to: [name: object.bytes]).lines()
        }
        func isTrusted(_ name: String, _ object: StoredObject) -> Bool {
            !object.isRejected && !known.hasNewer(than: object, at: "\(cluster)/\(name)")
        }
        let later = today.filter { name, object in
            declared[name] == nil && isTrusted(name, object) && !Self.isPublished(name, object, in: history)
        }
        let rehearsal = Rehearsal(beside: repository)
        // Trying them one by one takes a time that grows with the square of their number.
        let allFit =
            if later.count > 1 {
                await rehearsal.isValid(declared.merging(later.map { ($0.key, $0.value.bytes) }) { $1 }, of: cluster)
            } else { false }
        for (name, object) in today where declared[name] == nil {
            if Self.isPublished(name, object, in: history) {
                obsolete.insert(name)
                continue
            }
            together[name] = object.bytes
            let fits = allFit ? true : await rehearsal.isValid(together, of: cluster)
            if fits, isTrusted(name, object) {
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

    /// What going back does to the specs for which it was planned.
    package func edit(of cluster: String) throws -> DeclarationEdit {
        let kept: [String: [UInt8]] = planned.filter { !obsolete.contains($0.key) }.mapValues(\.bytes)
        return try DeclarationEdit(of: cluster, from: planned, to: kept.merging(declared) { _, past in past })
    }

    /// Whether a spec stays unpublished; it must have been written after `generation`, which the update has checked.
    package func isDraft(_ name: String, _ object: StoredObject, after generation: Int?) -> Bool {
        drafts[name] == object.version && object.writtenAfter == generation
    }

    /// Publishes the generation, and then replaces the specs; no update publishes those in between.
    ///
    /// If publishing fails, the specs do not change either.
    package func declare(
        _ cluster: String,
        over generation: Int?,
        in repository: ClusterRepository,
        finishedBy command: String,
        after publish: () async throws -> Void
    ) async throws {
        let (store, changes) = (repository.store, try edit(of: cluster).changes.changes)
        let change = try await PendingChange(Self.subject, of: cluster, in: repository)
        try await change.run(writing: changes.map(\.key)) {
            try await change.begin(finishedBy: command, specs: [])
            do {
                try await publish()
            } catch let error as GenerationError {
                try await change.withdraw()
                throw error
            }
            for write in changes { if let bytes = write.after { try await replace(write, by: bytes, in: store) } }
            // Written again, so that no release takes them for old copies; whoever has changed one has renewed it.
            for (name, object) in planned where isDraft(name, object, after: generation) {
                let key = try StoreKey("\(cluster)/\(name)")
                do { try await store.write(object.bytes, to: key, when: .version(object.version)) } catch StoreError
                    .conflict
                {}
            }
            for (name, object) in planned where obsolete.contains(name) {
                try await store.remove(StoreKey("\(cluster)/\(name)"), when: .version(object.version))
                guard let group = name.wholeMatch(of: /spec\/instancegroups\/([^\/]+)\.json/)?.1 else { continue }
                // Under nobody's name, because whoever goes back need not know that a group goes too.
                try await AppliedRecords(in: repository).noteDeletion(
                    ofGroups: [String(group)],
                    of: cluster,
                    by: "revert"
                )
            }
        }
    }

    /// That of a revert's ``PendingChange``, which any later revert finishes.
    package static let subject = "revert"

    /// An edit that came after the plan is kept, as if it had come after the revert.
    private func replace(_ write: ObjectChanges.Write, by bytes: [UInt8], in store: any StateStore) async throws {
        do {
            try await store.write(bytes, to: write.key, when: write.before.map { .version($0.version) } ?? .absent)
        } catch let error as StoreError where error.code == "store-conflict" {
            guard let before = write.before, let edited = try await store.read(write.key),
                try await RaceNote.read(at: RaceNote.key(about: write.key), in: store)?.leads(
                    from: before.stamp,
                    to: edited
                ) == true,
                let base = try? JSONValue(parsing: before.bytes)
            else { throw error }
            let merge = try ThreeWayMerge(
                base: base,
                ours: JSONValue(parsing: edited.bytes),
                theirs: JSONValue(parsing: bytes)
            )
            try await store.write(merge.merged.encoded(), to: write.key, when: .version(edited.version))
        }
    }
}
