// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import EtcdManager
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
    let current: GenerationManifest
    private var layout: ClusterLayout { ClusterLayout(clusterName: cluster.name) }

    /// What is wrong with each such object; what is seen now is remembered for the next time.
    func findings() async throws -> [StoreKey: String] {
        let before = try await repository.sightings(of: cluster.name)
        var known = before
        for (key, stamp) in reportedStamps { known.note(.init(stamp: stamp), at: key) }
        let read = repository.authenticated.witness.stamps.filter { $0.key.parts[0] == cluster.name }
        let doubtful = try known.objects.map { (try StoreKey($0), $1) }.filter { read[$0] ?? -1 < $1.stamp }
        // Read again, since they may have changed during this check, or not have been part of it.
        let found = try await repository.store.read(doubtful.map(\.0))
        var findings: [StoreKey: String] = [:]
        var next = Sightings()
        for (key, stamp) in read where isWorthKeeping(key) { next.note(seen(stamp), at: key) }
        for (key, var sighting) in doubtful {
            if let object = found[key], !object.isRejected, object.stamp >= sighting.stamp {
                next.note(seen(object.stamp), at: key)
            } else if found[key]?.isRejected == true || found[key] == nil && sighting.isRemoved == true {
                next.note(sighting, at: key)
            } else if try found[key] != nil || isLost(key, sighting, beside: read) {
                let missed = sighting.missed ?? observation.taken
                sighting.missed = missed
                next.note(sighting, at: key)
                guard observation.taken.timeIntervalSince(missed) <= Self.patience else { continue }
                findings[key] = Self.message(key, isMissing: found[key] == nil, wasRemoved: sighting.isRemoved == true)
            }
        }
        try await repository.changeSightings(of: cluster.name) { latest in
            // Another command may have written something meanwhile.
            let newer = latest.objects.filter { before.objects[$0] != $1 }
            latest.objects = next.objects.merging(newer) { $0.stamp > $1.stamp ? $0 : $1 }
        }
        return findings
    }

    private static func message(_ key: StoreKey, isMissing: Bool, wasRemoved: Bool) -> String {
        let fault =
            isMissing
            ? "was there earlier, and is missing"
            : wasRemoved ? "was deleted, and an older copy is back" : "is an older copy of what was there earlier"
        return "\(key) \(fault); check who can write to the store"
    }

    private func seen(_ stamp: Int) -> Sightings.Sighting { .init(stamp: stamp, generation: current.generation) }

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
    private func isLost(_ key: StoreKey, _ sighting: Sightings.Sighting, beside read: [StoreKey: Int]) throws -> Bool {
        if let (backups, name) = backup(at: key) {
            let isListed = backups.all.contains { $0.name == name }
            return key.parts.last == "meta.json" ? !isListed && !isExpired(name, among: backups) : isListed
        }
        switch ProtectedObject(at: key) {
        case .report(let machine):
            // A machine's reports are removed together, and the next machine of that name starts with nodeup's.
            return try read[layout.status(of: "nodeup", on: machine)] ?? .max <= sighting.stamp
        case .etcdRecord: return !key.parts.contains("reports") && !key.parts.contains("backups")
        case .spec where key.parts[1] == "applied" && !key.parts.contains("sshcredentials"): return true
        case .secret where key.parts[2] == SecretReader.admin.rawValue: return true
        case .spec, .secret:
            // Another operator may have deleted it, which the next generation confirms.
            return sighting.generation == current.generation
                || current.objects[key.parts.dropFirst().joined(separator: "/")] != nil
        case .certificates, .addresses, .rollout: return true
        case nil: return false
        }
    }

    private func backup(at key: StoreKey) -> (ClusterObservation.Backups, BackupName)? {
        guard key.parts.count == 6, key.parts[1] == "etcd", let name = BackupName(key.parts[4]) else { return nil }
        return observation.backups.first { $0.etcdCluster == key.parts[2] }.map { ($0, name) }
    }

    private func isExpired(_ name: BackupName, among backups: ClusterObservation.Backups) -> Bool {
        let days = cluster.etcdClusters.first { $0.name == backups.etcdCluster }?.backupRetentionDays
        return Retention.days(days)
            .expired(backups.all + [StoredBackup(name: name, record: nil)], now: observation.taken, needed: [])
            .contains(name)
    }

    /// A backup that has failed its trial may be removed at any time.
    private func isWorthKeeping(_ key: StoreKey) -> Bool {
        guard let (backups, name) = backup(at: key) else { return true }
        return backups.all.first { $0.name == name }?.standing != .failed
    }
}
