// SPDX-License-Identifier: Apache-2.0
import Core
import Etcd
import EtcdRecords
import StateStore

/// The part of a ``StoreAudit`` for one etcd cluster, whose objects are checked against each other.
struct EtcdAudit {
    let place: EtcdPlace
    let store: any StateStore
    private var layout: ClusterLayout { ClusterLayout(clusterName: place.clusterName) }

    private func key<Value>(_ slot: Slot<Value>) throws -> StoreKey {
        try layout.etcdRegister(place.etcdCluster, slot.path)
    }

    private func value<Value>(_ slot: Slot<Value>) async throws -> Value? {
        try await place.registers.readReplaceable(slot).value
    }

    private func isBehind<Value>(_ slot: Slot<Value>) throws -> String {
        "\(try key(slot)) is missing or an older copy; check who can write to the store"
    }

    /// The record and the reports, where they disagree or are not among the keys of the store.
    func members(among keys: Set<StoreKey>) async throws -> [String] {
        let record = try await value(.record)
        let members = record?.voters ?? []
        var lines: [String] = []
        for member in members where record?.operation == nil {
            guard let report = try await value(.report(of: member)), report.data == .good,
                report.incarnation != record?.members[member]?.incarnation
            else { continue }
            lines.append(
                "\(try key(.record)) or \(try key(.report(of: member))) is an older copy; running members write it again"
            )
        }
        if let record { lines += try await registers(behind: record) }
        var expected = try members.map { try key(.report(of: $0)) }
        if try await !place.reporting().isEmpty { expected.append(try key(.record)) }
        return lines + expected.filter { !keys.contains($0) }.map { "\($0) is missing; running members write it again" }
    }

    /// The record notes the last lease and the last command that were acted on.
    private func registers(behind record: ClusterRecord) async throws -> [String] {
        var lines: [String] = []
        if try await value(.lease)?.token ?? 0 < record.fence { lines.append(try isBehind(.lease)) }
        if let last = record.commandNumber, try await value(.command)?.number ?? 0 < last {
            lines.append(try isBehind(.command))
        }
        return lines
    }

    /// A member runs on a disk only after its machine has claimed it.
    func claims() async throws -> [String] {
        let holders = try await value(.claims)?.holders.values.map(\.machine) ?? []
        for member in try await value(.record)?.voters ?? [] {
            guard let report = try await value(.report(of: member)), report.isRunning else { continue }
            if !holders.contains(report.machine) { return [try isBehind(.claims)] }
        }
        return []
    }

    /// A backup notes the request that it answers.
    func request(answeredBy backups: [StoredBackup]) async throws -> [String] {
        let numbers = BackupOrder(backups).backups.compactMap { backup -> Int? in
            if case .asked(let number)? = backup.record?.reason { number } else { nil }
        }
        guard let last = numbers.first, try await value(.backupRequest)?.answered ?? 0 < last else { return [] }
        return [try isBehind(.backupRequest)]
    }

    /// Downloads every backup.
    func backups() async throws -> (damaged: [String], unfinished: [String]) {
        var strays = Set(try await store.list(layout.backups(of: place.etcdCluster)).map { $0.parts[4] })
        var damaged: [StoreKey] = []
        for backup in try await place.backups.list() {
            strays.remove("\(backup.name)")
            func key(_ object: String) throws -> StoreKey {
                try layout.backup("\(backup.name)", object, of: place.etcdCluster)
            }
            if backup.record == nil { damaged.append(try key("meta.json")) }
            if try await store.read(key("proof.json"))?.isRejected == true { damaged.append(try key("proof.json")) }
            for chunk in backup.record?.chunks ?? []
            where try await store.read(key(chunk.name))?.bytes.sha256 != chunk.sha256 {
                // A backup that is pruned meanwhile loses its record first.
                if try await store.read(key("meta.json")) != nil { damaged.append(try key(chunk.name)) }
            }
        }
        let unfinished = try strays.sorted().map {
            "\(try layout.backup($0, "meta.json", of: place.etcdCluster)) is missing, or not written yet"
        }
        return (damaged.map { "\($0) is missing or altered" }, unfinished)
    }
}
