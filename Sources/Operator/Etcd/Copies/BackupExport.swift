// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
package import EtcdRecords
package import Foundation
import StateStore
import SystemPackage

/// Writes one of a store's backups to a file.
package struct BackupExport {
    package let record: BackupRecord
    private let place: EtcdPlace
    private let repository: ClusterRepository

    /// Chooses the named backup, or else the newest one that is not known to be damaged.
    package init(_ name: String?, of place: EtcdPlace, in repository: ClusterRepository) async throws {
        let cluster = try await place.registers.readReplaceable(.record).value
        let backups = try await place.backups.listCheckingChunks()
        let choice = BackupSelection(backups: backups, record: cluster, release: nil, members: [])
        if name == nil, let (reason, names) = choice.question {
            throw CommandFailure(reason, choosing: "--backup", names)
        }
        guard let record = try (name.map { try choice.named($0, place.commands) } ?? choice.newest)?.record else {
            throw CommandFailure(
                "etcd \(place.etcdCluster) of \(place.clusterName) has no usable backup",
                remedy: "take one with kopslite etcd backup \(place.clusterName)"
                    + (place.etcdCluster == EtcdClusterConfig.names[0] ? "" : " --etcd-cluster \(place.etcdCluster)")
            )
        }
        self.record = record
        self.place = place
        self.repository = repository
    }

    /// Writes a ``BackupFile``, and returns what is doubtful about it, which only `acceptsDifferences` lets pass.
    package func writeSealed(to path: String, acceptsDifferences: Bool, now: Date) async throws -> [String] {
        let keyring = try await repository.keyringPlace(of: place.clusterName).existing()
        // The file would make good what an update refuses.
        let view = try await repository.pinned(place.clusterName)
        let check = ReplayCheck(of: place.clusterName, in: view)
        let doubts = [keyring.isRecovering ? nil : try await check.olderHead(), try await check.failure()].compactMap(
            \.self
        )
        if let doubt = doubts.first, !acceptsDifferences {
            let ways = "to export it as it is, add --accept-differences; to save only etcd's data, add --plain"
            throw CommandFailure(reasons: doubts.flatMap(\.reasons), details: doubt.details + [ways])
        }
        var state = try await SavedState(of: place.clusterName, in: view, now: now)
        state.backup = record
        try await write(path) { append in
            try await BackupFile(path, with: keyring)
                .write(state, pieces: { try await read(with: keyring, $0) }, to: append)
        }
        return doubts.flatMap(\.reasons)
    }

    /// Writes the snapshot as `etcdctl snapshot save` does.
    package func writePlain(to path: String) async throws {
        let location = repository.keyringPlace(of: place.clusterName)
        let keyring = record.encryption == nil ? nil : try await location.existing()
        try await write(path) { append in try await read(with: keyring) { try append(Data($0)) } }
    }

    private func read(with keyring: Keyring?, _ take: ([UInt8]) async throws -> Void) async throws {
        do {
            try await place.backups.read(record, with: keyring?.key(of: .admin), take)
        } catch let damage as BackupDamage {
            throw damage.failure(of: "\(record.name)", place.commands)
        }
    }

    /// A file of that name is replaced only by a whole one.
    private func write(_ path: String, _ fill: ((Data) throws -> Void) async throws -> Void) async throws {
        let target = URL(fileURLWithPath: path).resolvingSymlinksInPath().path
        if let type = try? FilePath(target).stat().type, type != .regular {
            throw CommandFailure("\(path) is not a regular file", remedy: "name a file")
        }
        // A keyring has a few kilobytes, and may be the only copy.
        if (try? FilePath(target).stat().size) ?? .max < 1 << 20,
            let bytes = FileManager.default.contents(atPath: target),
            (try? JSONValue(parsing: [UInt8](bytes)))?["readers"]?.array != nil
        {
            throw CommandFailure("\(path) is a keyring, so it is not replaced", remedy: "name another file")
        }
        let temporary = "\(target).\(UUID().uuidString.prefix(8)).partial"
        defer { unlink(temporary) }
        do {
            let file = try FileDescriptor.open(
                temporary,
                .writeOnly,
                options: [.create, .exclusiveCreate, .closeOnExec],
                permissions: .ownerReadWrite
            )
            defer { try? file.close() }
            try await fill { data in _ = try data.withUnsafeBytes { try file.writeAll($0) } }
            guard fsync(file.rawValue) == 0, rename(temporary, target) == 0 else { throw Errno(rawValue: errno) }
        } catch let error as Errno {
            throw CommandFailure("\(path) cannot be written: \(error)", remedy: "use another path")
        }
    }
}
