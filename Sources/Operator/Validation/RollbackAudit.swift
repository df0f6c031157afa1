// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import EtcdRecords
import Foundation
import StateStore

/// The part of a ``StoreAudit`` that finds objects of which a newer version was seen, here or on a control plane.
///
/// A code shows who wrote an object, but not that it is the newest, or that it ever existed.
struct RollbackAudit {
    /// For how long a finding is reported, in seconds: some objects are never written again.
    private static let patience: TimeInterval = 7 * 86400

    let cluster: ResolvedCluster
    let repository: ClusterRepository
    let observation: ClusterObservation
    /// The last few generations, newest first; at least one.
    let history: [GenerationManifest]
    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }

    /// What is wrong with each such object; what is seen now is remembered for the next time.
    func findings() async throws -> [StoreKey: String] {
        let before = try await repository.sightings(of: cluster.name)
        let read = repository.authenticated.witness.stamps.filter { $0.key.parts[0] == cluster.name }
        let doubtful = try witnessed(besides: before).filter { read[$0] ?? -1 < $1.stamp }
        // Read again, since they may have changed during this check, or not have been part of it.
        let found = try await repository.live.store.read(doubtful.map(\.0))
        var findings: [StoreKey: String] = [:]
        var next = Sightings()
        for (key, stamp) in read where isWorthKeeping(key) { next.note(seen(stamp, at: key), at: key) }
        for (key, sighting) in doubtful {
            let verdict = try await judge(found[key], at: key, against: sighting, beside: read)
            if let kept = verdict.kept { next.note(kept, at: key) }
            findings[key] = verdict.finding
        }
        try await remember(next, since: before)
        return findings
    }

    /// The newest version of each object that this machine or a control plane has seen.
    private func witnessed(besides own: Sightings) throws -> [(StoreKey, Sightings.Sighting)] {
        var known = own
        for (key, stamp) in reportedStamps where stamp > own.accepted ?? -1 { known.note(.init(stamp: stamp), at: key) }
        return try known.objects.map { (try StoreKey($0), $1) }
    }

    /// What to remember of an object that was not read in the version that was seen, and what to report.
    private func judge(
        _ object: StoredObject?,
        at key: StoreKey,
        against sighting: Sightings.Sighting,
        beside read: [StoreKey: Int]
    ) async throws -> (kept: Sightings.Sighting?, finding: String?) {
        if let object {
            if object.isRejected { return (sighting, nil) }
            if object.stamp >= sighting.stamp { return (seen(object.stamp, at: key), nil) }
        } else if sighting.isRemoved == true {
            return (sighting, nil)
        } else if try await !isLost(key, sighting, beside: read) {
            // Somebody has deleted it, so this version must not come back.
            let removal = Sightings.Sighting(stamp: sighting.stamp + 1, isRemoved: true)
            if ["spec", "private"].contains(key.parts[1]) { return (removal, nil) }
            // The machine or the backup that it belongs to may only have been overlooked.
            return (observation.cloudFailure == nil && observation.unchecked.isEmpty ? nil : sighting, nil)
        }
        let missed = sighting.missed ?? observation.taken
        var kept = sighting
        kept.missed = missed
        guard observation.taken.timeIntervalSince(missed) <= Self.patience else { return (kept, nil) }
        return (kept, Self.message(key, isMissing: object == nil, wasRemoved: sighting.isRemoved == true))
    }

    private func remember(_ next: Sightings, since before: Sightings) async throws {
        try await repository.changeSightings(of: cluster.name) { latest in
            // Another command may have written something meanwhile.
            let newer = latest.objects.filter { before.objects[$0] != $1 }
            latest.objects = next.objects.merging(newer) { $0.stamp > $1.stamp ? $0 : $1 }
        }
    }

    private static func message(_ key: StoreKey, isMissing: Bool, wasRemoved: Bool) -> String {
        let fault =
            isMissing
            ? "was there earlier, and is missing"
            : wasRemoved ? "was deleted, and an older copy is back" : "is an older copy of what was there earlier"
        return "\(key) \(fault); check who can write to the store"
    }

    private func seen(_ stamp: Int, at key: StoreKey) -> Sightings.Sighting {
        var sighting = Sightings.Sighting(stamp: stamp, generation: history[0].generation)
        if listedBackup(at: key)?.record?.reason ?? .scheduled != .scheduled { sighting.isWanted = true }
        return sighting
    }

    /// What control planes have seen of the objects that they write; a worker could claim anything.
    private var reportedStamps: [(StoreKey, Int)] {
        let witnesses = Set(
            cluster.machines.filter { $0.role == .controlPlane }.map(\.name)
                + observation.machines.filter { $0.role == .controlPlane }.map(\.name)
        )
        return observation.board.reports.filter { witnesses.contains($0.instance) }.flatMap { report in
            (report.stamps ?? [:]).compactMap { path, stamp in
                guard let key = try? StoreKey("\(cluster.name)/\(path)"),
                    [.etcdRecord, .addresses].contains(ProtectedObject(at: key))
                else { return nil }
                return (key, stamp)
            }
        }
    }

    /// Whether the absence of an object is a loss, as opposed to something that others remove in their work.
    private func isLost(
        _ key: StoreKey,
        _ sighting: Sightings.Sighting,
        beside read: [StoreKey: Int]
    ) async throws -> Bool {
        if let (backups, name) = backup(at: key) {
            guard key.parts.last == "meta.json" else { return listedBackup(at: key) != nil }
            let isWanted =
                sighting.isWanted == true && observation.taken.timeIntervalSince(name.taken) < Retention.wantedAge
            return listedBackup(at: key) == nil && (isWanted || !isExpired(name, among: backups))
        }
        switch ProtectedObject(at: key) {
        case .report(let machine):
            // Reports are removed with their machine; the next one of that name reports long before it checks for drift.
            let written = Date(timeIntervalSince1970: Double(sighting.stamp) / 1000)
            guard observation.machines.contains(where: { $0.name == machine }),
                !observation.hasStarted(machine, since: written)
            else { return false }
            return try key != layout.drift(on: machine)
                || read[layout.status(of: "nodeup", on: machine)] ?? 0 <= sighting.stamp
        case .etcdRecord: return !key.parts.contains("reports") && !key.parts.contains("backups")
        case .spec where key.parts[1] == "applied" && !key.parts.contains("sshcredentials"): return true
        case .secret where key.parts[2] == SecretReader.admin.rawValue: return true
        case .spec, .secret:
            let note = try await deletionStamp(of: key)
            return note ?? 0 <= sighting.stamp && !wasWithdrawn(key, since: sighting.generation ?? 0)
        case .certificates, .addresses, .rollout: return true
        case nil: return false
        }
    }

    /// When an operator has noted that a secret or an instance group is deleted.
    private func deletionStamp(of key: StoreKey) async throws -> Int? {
        guard key.parts[1] == "private" else {
            return try await AppliedRecord(of: key, in: repository.store).deletionStamp
        }
        let secret = key.parts[key.parts.count - 1].dropLast(".json".count).trimmingPrefix(SecretStore.fileName(""))
        return try await repository.store.read(
            DeletedSecret(String(secret), of: cluster.name, in: repository.store).key
        )?.stamp
    }

    /// Whether a spec may have been published since a generation, and then left out by an operator's revert.
    private func wasWithdrawn(_ key: StoreKey, since generation: Int) -> Bool {
        let path = (["spec"] + key.parts.dropFirst(2)).joined(separator: "/")
        let later = history.filter { $0.generation >= generation }
        guard key.parts[1] != "private", history[0].objects[path] == nil else { return false }
        return later.contains { $0.objects[path] != nil }
            || later.last.map { $0.generation > max(generation, 1) } == true
    }

    private func listedBackup(at key: StoreKey) -> StoredBackup? {
        backup(at: key).flatMap { backups, name in backups.all.first { $0.name == name } }
    }

    private func backup(at key: StoreKey) -> (ClusterObservation.Backups, BackupName)? {
        guard key.parts.count == 6, key.parts[1] == "etcd", let name = BackupName(key.parts[4]) else { return nil }
        return observation.backups.first { $0.etcdCluster == key.parts[2] }.map { ($0, name) }
    }

    private func isExpired(_ name: BackupName, among backups: ClusterObservation.Backups) -> Bool {
        let days = cluster.etcdClusters.first { $0.name == backups.etcdCluster }?.backupRetentionDays
        return Retention.days(days).explainsAbsence(of: name, among: backups.all, now: observation.taken)
    }

    /// A backup that has failed its trial may be removed at any time.
    private func isWorthKeeping(_ key: StoreKey) -> Bool { listedBackup(at: key)?.proofStatus != .failed }
}
