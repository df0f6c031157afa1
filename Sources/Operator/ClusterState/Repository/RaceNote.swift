// SPDX-License-Identifier: Apache-2.0

import Core
import Foundation
package import StateStore

/// Says from which versions a spec or a secret descends that was written beside an update.
///
/// Such an object is older than the new generation without being part of it, as an old copy is. But only the object descends
/// from the version that the update has read, and only its writer has seen that update's random lease, or its head.
///
/// - Shape: JSON below `jobs/races/`.
struct RaceNote: Codable {
    /// The stamps of the versions, newest first; 0 stands for no object.
    var lineage: [Int] = []
    /// The SHA-256 of a version that was about to follow them.
    var next: String?
    /// The ID of the lease's holder, and the verified generation, that the writer has seen.
    let lease: String?
    var head: Int?

    func leads(from ancestor: Int, to object: StoredObject) -> Bool {
        guard let place = lineage.firstIndex(of: ancestor) else { return false }
        return lineage[..<place].contains(object.stamp) || next == object.bytes.sha256
    }

    static func name(of key: StoreKey) -> String { "\(key.description.utf8.sha256.prefix(16)).json" }

    static func key(about key: StoreKey) throws -> StoreKey {
        try StoreKey(parts: ClusterLayout(clusterName: key.parts[0]).races().parts + [name(of: key)])
    }

    /// `nil` if it is missing, damaged or forged.
    static func read(at key: StoreKey, in store: any StateStore) async throws -> RaceNote? {
        try await store.readUnlessOversized(key).flatMap { try? JSONDecoder().decodeBounded(Self.self, from: $0.bytes) }
    }

    /// Stores the note for an object, with the version that it has replaced and what is known of that one's descent.
    func write(about object: StoreKey, over parent: Int, in store: any StateStore) async throws {
        let last = try await Self.read(at: Self.key(about: object), in: store)
        let earlier = last?.lease == lease ? last?.lineage.drop { $0 != parent }.dropFirst() ?? [] : []
        var note = self
        note.lineage += [parent] + earlier.prefix(62)
        try await store.write(encodeForStore(note), to: Self.key(about: object), when: .always)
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
            let note = try await RaceNote.read(at: RaceNote.key(about: key), in: store),
            note.lease != nil && note.lease == sources.lease || note.head ?? 0 >= current.number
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
        return sources
    }
}
