// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import Foundation

/// The backups that an operator's machine has seen, since one that is deleted leaves no trace in the store.
struct SeenBackups: Codable, Equatable {
    private struct Sighting: Codable, Equatable {
        var name: BackupName
        var proof: BackupProof?
        /// When it was first missed, or its proof was.
        var missed: Date?
    }

    /// For how long a loss is reported, in seconds.
    private static let patience: TimeInterval = 7 * 86400

    private var sightings: [Sighting] = []

    /// Takes note of the backups in the store, and returns the objects that are gone although they were to be kept.
    mutating func compare(
        with backups: [StoredBackup],
        retention: Retention,
        now: Date
    ) -> [(backup: BackupName, object: String)] {
        let found = Dictionary(backups.map { ($0.name, $0) }) { first, _ in first }
        let gone = sightings.filter { found[$0.name] == nil }.map {
            StoredBackup(name: $0.name, record: nil, proof: $0.proof)
        }
        let expired = Set(retention.expired(backups + gone, now: now, needed: []))
        var lost = sightings.filter { seen in
            guard let backup = found[seen.name] else { return !expired.contains(seen.name) }
            return backup.record != nil && backup.proof?.tried ?? "" < seen.proof?.tried ?? ""
        }
        lost.removeAll { now.timeIntervalSince($0.missed ?? now) > Self.patience }
        let names = Set(lost.map(\.name))
        sightings =
            lost.map { Sighting(name: $0.name, proof: $0.proof, missed: $0.missed ?? now) }
            + backups.filter { $0.record != nil && !names.contains($0.name) }.map {
                Sighting(name: $0.name, proof: $0.proof)
            }
        return names.sorted().map { ($0, found[$0] == nil ? "meta.json" : "proof.json") }
    }
}
