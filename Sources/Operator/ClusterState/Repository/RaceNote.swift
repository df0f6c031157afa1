// SPDX-License-Identifier: Apache-2.0

import Core
import Foundation
package import StateStore

/// Says from which versions a spec or a secret descends that was written beside an update.
///
/// Such an object is older than the new generation without being part of it, as an old copy is. But only the object descends
/// from the version that the update has read: neither an old copy does, nor what somebody was made to write over one.
///
/// - Shape: JSON below `jobs/races/`.
struct RaceNote: Codable {
    let key: String
    let stamp: Int
    /// Newest first; a new object descends from the last one that was noted at its place, or from 0.
    let ancestors: [Int]

    func leads(from ancestor: Int, to object: StoredObject) -> Bool {
        stamp == object.stamp && ancestors.contains(ancestor)
    }

    static func name(of key: StoreKey) -> String { "\(key.description.utf8.sha256.prefix(16)).json" }

    static func key(about key: StoreKey) throws -> StoreKey {
        try StoreKey(parts: ClusterLayout(clusterName: key.parts[0]).races().parts + [name(of: key)])
    }

    /// `nil` if it is missing, damaged or forged.
    static func read(at key: StoreKey, in store: any StateStore) async throws -> RaceNote? {
        try await store.readUnlessOversized(key).flatMap { try? JSONDecoder().decodeBounded(Self.self, from: $0.bytes) }
    }

    /// Notes the version that this program has just written.
    static func write(about object: StoreKey, over replaced: Int?, in repository: ClusterRepository) async throws {
        guard let stamp = repository.authenticated.witness.stamps[object] else { return }
        let last = try await read(at: key(about: object), in: repository.store)
        let parent = replaced ?? last?.stamp ?? 0
        let earlier = last?.stamp == parent ? last?.ancestors ?? [] : []
        let note = RaceNote(key: object.description, stamp: stamp, ancestors: [parent] + earlier.prefix(63))
        try await repository.store.write(encodeForStore(note), to: key(about: object), when: .always)
    }
}

extension ClusterRepository {
    /// Whether an object was written after a generation, or after its publisher had read the store, or was left by it as a draft.
    func isUnpublishedChange(_ object: StoredObject, at key: StoreKey, since current: Generation?) async throws -> Bool
    {
        guard let current, object.writtenAfter ?? 0 < current.number else { return true }
        guard let sources = current.manifest.sources, object.stamp > 0 else { return false }
        let name = RaceNote.name(of: key)
        if sources.drafts.contains(name), sources.stamps[name] == object.stamp { return true }
        guard object.writtenAfter ?? 0 >= sources.base,
            let note = try await RaceNote.read(at: RaceNote.key(about: key), in: store)
        else { return false }
        return note.leads(from: sources.stamps[name] ?? 0, to: object)
    }

    /// The versions in this view, for the generation that follows `base`; `isDraft` is asked about each spec.
    package func sources(
        of cluster: String,
        after base: Int,
        isDraft: (String, StoredObject) -> Bool
    ) async throws -> GenerationSources {
        let layout = ClusterLayout(clusterName: cluster)
        var sources = GenerationSources(base: base)
        var keys: [StoreKey] = []
        for reader in SecretReader.allCases { keys += try await store.list(layout.secrets(for: reader)) }
        for (key, object) in try await store.read(keys.filter(PinnedStore.isSource)) {
            sources.stamps[RaceNote.name(of: key)] = object.stamp
        }
        for (path, object) in try await declared(cluster).sorted(by: { $0.key < $1.key }) {
            let name = RaceNote.name(of: try StoreKey("\(cluster)/\(path)"))
            sources.stamps[name] = object.stamp
            if isDraft(path, object) { sources.drafts.append(name) }
        }
        for key in try await store.list(layout.races()) {
            guard let name = key.parts.last, sources.stamps[name] == nil,
                let note = try await RaceNote.read(at: key, in: store)
            else { continue }
            // The object has been withdrawn, unless it was created since this view was read.
            let stored = try await unpinned.store.read(StoreKey(note.key))
            if stored == nil { sources.stamps[name] = note.stamp }
        }
        return sources
    }
}
