// SPDX-License-Identifier: Apache-2.0
import Core
package import FoundationEssentials
package import Processes
package import StateStore
package import SystemPackage

/// A snapshot of etcd that another program has taken, as a file on this machine.
package struct ForeignSnapshot: Sendable {
    /// Receives a key and its value.
    package typealias Visitor = @Sendable (String, [UInt8]) throws -> Void

    private let file: FilePath
    private let tools: EtcdTools
    private let runner: any CommandRunner

    /// The file's directory has to be private, and gets a copy of the data.
    package init(_ file: FilePath, tools: EtcdTools, runner: any CommandRunner) {
        (self.file, self.tools, self.runner) = (file, tools, runner)
    }

    /// Restores it into a scratch etcd, and says what that serves; `visit` gets the keys below a prefix that ends with a slash.
    ///
    /// - Throws: ``Failure``, with the code of a ``BackupDamage`` if the snapshot is at fault, or `snapshot-release` if
    ///   it is from a release whose data these programs must not serve.
    package func examine(
        visiting prefix: String? = nil,
        _ visit: @escaping Visitor = { _, _ in }
    ) async throws -> SnapshotFacts {
        let etcd = ScratchEtcd(
            runner: runner,
            tools: tools,
            directory: file.removingLastComponent(),
            limit: .seconds(900)
        )
        do {
            _ = try release()
            // Before the others, since only a restore compares the file with its checksum.
            try await etcd.restore(file)
            let status = try await etcd.commands.status(of: file)
            let data = try await etcd.serving { commands in
                if let prefix { try await Self.walk(prefix, with: commands, visit) }
                return try await commands.data(at: 0)
            }
            let snapshot = SnapshotFile(path: file)
            return SnapshotFacts(
                size: try snapshot.size(),
                sha256: try snapshot.sha256(),
                hash: status.hash,
                revision: status.revision,
                keys: data.keys,
                records: status.totalKey,
                hashKV: nil
            )
        } catch let damage as BackupDamage {
            throw Failure(.permanent, code: damage.code, damage.description)
        }
    }

    /// The release to label it with, which has to be of the programs' minor or of the one before.
    private func release() throws -> String {
        let serving = try EtcdRelease(tools.release).minor
        guard let origin = try SnapshotFile(path: file).origin() else { return tools.release }
        if origin.isSupported, origin.minor == serving { return tools.release }
        if origin.isSupported, origin.minor == serving - 1 { return origin.description }
        let name = "etcd \(origin.major).\(origin.minor)"
        throw Failure(
            .permanent,
            code: "snapshot-release",
            "the snapshot is from \(name), but etcd \(tools.release) only serves data of its own minor release and of"
                + " the one before",
            hint: origin.isSupported
                ? "use a snapshot of etcd 3.\(serving), or restore this one into a cluster that runs \(name)"
                : "use a snapshot of etcd 3.\(serving)"
        )
    }

    private static func walk(_ prefix: String, with commands: EtcdCommands, _ visit: Visitor) async throws {
        // The digit follows the slash.
        let end = String(prefix.dropLast()) + "0"
        var start = prefix
        while true {
            // An argument cannot hold a NUL, so each page begins with the last key of the one before.
            let page = try await commands.values(from: start, before: end, limit: 100).filter { $0.key != start }
            guard let last = page.last else { return }
            for (key, value) in page { try visit(key, value) }
            start = last.key
        }
    }

    /// Stores it as a backup, which is tested again before it is restored.
    package func upload(
        with facts: SnapshotFacts,
        as source: BackupSource,
        to backups: BackupStore,
        sealedTo recipients: [RecipientKey],
        before step: String = "takeover",
        now: Date
    ) async throws -> BackupRecord {
        try await backups.upload(file, as: record(with: facts, as: source, before: step, at: now), sealedTo: recipients)
    }

    /// Its record without chunks.
    package func record(
        with facts: SnapshotFacts,
        as source: BackupSource,
        before step: String,
        at now: Date
    ) throws -> BackupRecord {
        BackupRecord(
            name: BackupName(taken: now, revision: facts.revision),
            source: source,
            member: "imported",
            etcdRelease: try release(),
            reason: .before(step),
            taken: now.formatted(.iso8601),
            snapshot: facts,
            chunks: [],
            encryption: nil
        )
    }
}
