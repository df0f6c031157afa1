// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
public import FoundationEssentials
import NodeAPI
import Processes
public import StateStore
public import SystemPackage

/// Passes a snapshot to its argument, piece by piece.
package typealias SnapshotPieces = (([UInt8]) async throws -> Void) async throws -> Void

/// The backups of one etcd cluster in a state store.
///
/// A snapshot's chunks are written first and its record last, and existing objects are never replaced. If a writer dies
/// in between, it leaves chunks without a record: not a backup, but garbage that ``sweep(takenBefore:)`` removes.
public struct BackupStore: Sendable {
    let store: any StateStore
    let layout: ClusterLayout
    let etcdCluster: String
    package var cache: BackupCache?
    private let chunkSize: Int

    static let recordName = "meta.json"
    static let proofName = "proof.json"
    /// The time limit for transferring a chunk: the store tries four times, each of which may be as slow as 100 kB/s.
    static let pieceLimit: Duration = .seconds(1200)

    /// Creates the backup store of an etcd cluster, `main` or `events`.
    public init(store: any StateStore, layout: ClusterLayout, etcdCluster: String) {
        self.init(store: store, layout: layout, etcdCluster: etcdCluster, chunkSize: SnapshotFile.chunkSize)
    }

    init(store: any StateStore, layout: ClusterLayout, etcdCluster: String, chunkSize: Int) {
        self.store = store
        self.layout = layout
        self.etcdCluster = etcdCluster
        self.chunkSize = chunkSize
    }

    // MARK: Reading

    /// Lists all backups by name, including damaged ones; which is the newest, ``BackupOrder`` says.
    ///
    /// - Throws: ``StoreError``.
    public func list() async throws -> [StoredBackup] { try await list(objects()) }

    func list(_ found: [BackupName: Set<String>]) async throws -> [StoredBackup] {
        let names = found.filter { $0.value.contains(Self.recordName) }.keys.sorted()
        let keys = try names.flatMap { name in
            let proof = found[name]?.contains(Self.proofName) == true
            return [try key(name, Self.recordName)] + (proof ? [try key(name, Self.proofName)] : [])
        }
        let objects = if let cache { try await cache.read(keys, in: store) } else { try await store.read(keys) }
        return try names.compactMap { name in
            guard let record = objects[try key(name, Self.recordName)] else { return nil }
            return try stored(name, record.bytes, proof: objects[try key(name, Self.proofName)]?.bytes)
        }
    }

    /// Finds a backup; `nil` if there is none with this name.
    ///
    /// - Throws: ``StoreError``.
    public func find(_ name: BackupName) async throws -> StoredBackup? {
        guard let record = try await store.read(try key(name, Self.recordName)) else { return nil }
        return try stored(name, record.bytes, proof: try await store.read(try key(name, Self.proofName))?.bytes)
    }

    /// Finds a backup that must exist, by its name as text.
    ///
    /// - Throws: ``Failure`` `backup-not-found` (permanent); ``StoreError``.
    package func named(_ name: String) async throws -> StoredBackup {
        if let name = BackupName(name), let backup = try await find(name) { return backup }
        throw Failure(
            .permanent,
            code: "backup-not-found",
            "there is no backup \(name) of etcd \(etcdCluster) of \(layout.clusterName) in \(store.url)",
            hint: "choose one of these: \(commands.backups)"
        )
    }

    /// Reads the record of a backup that must exist.
    ///
    /// - Throws: ``Failure`` `backup-not-found`, or the code of a ``BackupDamage`` (both permanent); ``StoreError``.
    public func record(of name: BackupName) async throws -> BackupRecord {
        let backup = try await named(name.description)
        guard let record = backup.record else {
            throw (backup.damage ?? BackupDamage("backup-meta-damaged", "its record cannot be read"))
                .failure(of: name.description, commands)
        }
        return record
    }

    /// The commands with which an operator manages the backups.
    package var commands: OperatorCommands { OperatorCommands(layout.clusterName, etcdCluster) }

    private func stored(_ name: BackupName, _ bytes: [UInt8], proof: [UInt8]?) throws -> StoredBackup {
        let proof = proof.flatMap(BackupProof.init(decoding:))
        do {
            let record = try BackupRecord(decoding: bytes)
            guard record.name == name, record.source.etcdCluster == etcdCluster,
                record.source.clusterName == layout.clusterName
            else {
                let source = "\(record.source.clusterName) \(record.source.etcdCluster) \(record.name)"
                throw BackupDamage("backup-foreign", "its record belongs to \(source)")
            }
            let isOfThis = try proof?.record == record.digest()
            return StoredBackup(name: name, record: record, proof: isOfThis ? proof : nil)
        } catch let damage as BackupDamage {
            return StoredBackup(name: name, record: nil, damage: damage, proof: proof?.record == "" ? proof : nil)
        }
    }

    // MARK: Writing

    /// Uploads a snapshot; if that fails, the uploaded chunks are removed again if possible.
    ///
    /// - Parameters:
    ///   - file: The snapshot, at least 1 byte.
    ///   - record: The description of the backup; the chunks and their encryption are filled in.
    ///   - recipients: Who can decrypt it; if empty, it is not encrypted.
    /// - Returns: The complete record, as written to the store.
    /// - Throws: ``StoreError``; there is no backup of this name then, or a complete one if only the last response was
    ///   lost.
    @discardableResult
    public func upload(
        _ file: FilePath,
        as record: BackupRecord,
        sealedTo recipients: [RecipientKey] = []
    ) async throws -> BackupRecord {
        let count = (Int(record.snapshot.size) + chunkSize - 1) / chunkSize
        return try await upload("\(file)", in: count, as: record, sealedTo: recipients) { take in
            try await SnapshotFile(path: file).forEachChunk(of: chunkSize) { try await take($1) }
        }
    }

    /// The same for a snapshot from anywhere, each of whose `count` pieces becomes a chunk.
    package func upload(
        _ origin: String,
        in count: Int,
        as record: BackupRecord,
        sealedTo recipients: [RecipientKey],
        pieces: SnapshotPieces
    ) async throws -> BackupRecord {
        let place = try key(record.name, Self.recordName)
        let seal = recipients.isEmpty ? nil : try ChunkSeal.make(at: place, to: recipients)
        var record = record
        record.encryption = seal?.1
        record.chunks = []
        do {
            try await write(pieces, from: origin, of: count, sealedBy: seal?.0, into: &record)
        } catch {
            await withdraw(record)
            throw error
        }
        // From here on nothing is undone: the record may exist even if the response was lost.
        try await store.write(try record.encoded(), to: place, when: .absent)
        return record
    }

    private func write(
        _ pieces: SnapshotPieces,
        from origin: String,
        of count: Int,
        sealedBy seal: ChunkSeal?,
        into record: inout BackupRecord
    ) async throws {
        var hash = SHA256()
        try await pieces { piece in
            let index = record.chunks.count
            hash.update(data: piece)
            let bytes = try seal?.seal(piece, index: index, of: count) ?? piece
            let chunk = BackupChunk(name: String(index), size: bytes.count, sha256: bytes.sha256)
            let place = try key(record.name, chunk.name)
            _ = try await LongOperation.within(Self.pieceLimit) {
                try await store.write(bytes, to: place, when: .absent)
            }
            record.chunks.append(chunk)
        }
        guard hash.finalize().hex == record.snapshot.sha256, record.chunks.count == count else {
            throw Failure(
                .transient,
                code: "backup-snapshot-changed",
                "\(origin) changed while it was being uploaded as \(record.name)",
                hint: "check what else writes to that directory"
            )
        }
    }

    /// Removes the chunks that a run has written; ``sweep(takenBefore:)`` takes care of the rest.
    ///
    /// The first chunk goes last, since it blocks other runs with the same name.
    private func withdraw(_ record: BackupRecord) async {
        do {
            for chunk in record.chunks.reversed() {
                try await store.remove(try key(record.name, chunk.name), when: .always)
            }
        } catch {
            // The original error is the one that matters.
        }
    }

    /// Writes a proof, replacing any earlier one.
    ///
    /// - Throws: ``StoreError``, a conflict if another machine tested the same backup at the same time.
    public func write(_ proof: BackupProof, of name: BackupName) async throws {
        let place = try key(name, Self.proofName)
        cache?.forget(place)
        let found = try await store.read(place)
        try await store.write(try proof.encoded(), to: place, when: found.map { .version($0.version) } ?? .absent)
    }

    // MARK: Removing

    /// Removes a backup, starting with its record, so that it disappears at once or not at all.
    ///
    /// - Throws: ``StoreError``.
    public func delete(_ name: BackupName) async throws {
        try await store.remove(try key(name, Self.recordName), when: .always)
        for object in try await objects()[name] ?? [] where object != Self.recordName {
            try await store.remove(try key(name, object), when: .always)
        }
    }

    /// Removes what interrupted writers left behind, except for anything recent enough to be still in progress.
    ///
    /// - Returns: The names whose chunks were removed, oldest first.
    /// - Throws: ``StoreError``.
    @discardableResult
    public func sweep(takenBefore date: Date) async throws -> [BackupName] {
        let garbage = try await objects().filter { $0.key.taken < date && !$0.value.contains(Self.recordName) }
        for (name, left) in garbage.sorted(by: { $0.key < $1.key }) {
            for object in left.sorted() { try await store.remove(try key(name, object), when: .always) }
        }
        return garbage.keys.sorted()
    }

    // MARK: Names

    func key(_ name: BackupName, _ object: String) throws -> StoreKey {
        try layout.backup(name.description, object, of: etcdCluster)
    }

    /// The objects below each backup's name; anything else is ignored.
    func objects() async throws -> [BackupName: Set<String>] {
        let prefix = try layout.backups(of: etcdCluster)
        var found: [BackupName: Set<String>] = [:]
        for key in try await store.list(prefix) where key.parts.count == prefix.parts.count + 2 {
            guard let name = BackupName(key.parts[prefix.parts.count]), let object = key.parts.last else { continue }
            found[name, default: []].insert(object)
        }
        return found
    }
}

extension BackupStore {
    /// Lists all backups like ``list()``, and takes those that lack a chunk for damaged, whatever their last test has shown.
    ///
    /// - Throws: ``StoreError``.
    public func listCheckingChunks() async throws -> [StoredBackup] {
        var backups = try await list()
        // Listed afterwards, since chunks are written before their record.
        let found = try await objects()
        for (index, backup) in backups.enumerated() {
            let present = found[backup.name] ?? []
            backups[index].damage =
                backup.damage ?? backup.record?.chunks.first { !present.contains($0.name) }?.absence
        }
        // A backup that is pruned meanwhile loses its record first.
        return backups.filter { found[$0.name]?.contains(Self.recordName) == true }
    }

    /// Orders the copies that a second store has of the etcd cluster with an identity, and checks their chunks.
    package func copies(of identity: String) async throws -> BackupOrder {
        let copies = try await listCheckingChunks().filter { $0.record?.source.identity == identity }
        return BackupOrder(copies: copies, note: try await LineNote.last(of: copies, in: self, listed: objects()))
    }
}

extension BackupChunk {
    /// The damage to a backup that lacks this chunk.
    var absence: BackupDamage { BackupDamage("backup-chunk-missing", "chunk \(name) is missing") }
}

extension BackupStore {
    /// Downloads a backup's snapshot to a new file, checking every byte.
    ///
    /// - Parameters:
    ///   - record: The backup.
    ///   - file: The new file, readable by its owner only.
    ///   - key: The key for encrypted backups.
    /// - Throws: ``BackupDamage`` `backup-chunk-missing`, `backup-chunk-damaged`, `backup-snapshot-damaged`;
    ///   ``KeyringError`` if the key does not fit; ``StoreError``; `Errno` if the file cannot be written.
    public func fetch(_ record: BackupRecord, into file: FilePath, with key: ReaderKey?) async throws {
        // A key that does not fit leaves no empty file behind.
        _ = try record.encryption.map { try opening($0, of: record.name, with: key) }
        try await SnapshotFile(path: file).write { append in try await read(record, with: key, append) }
    }

    /// Passes a backup's snapshot on in pieces; only a normal return says that they were the right ones.
    package func read(_ record: BackupRecord, with key: ReaderKey?, _ take: ([UInt8]) async throws -> Void) async throws
    {
        let seal = try record.encryption.map { try opening($0, of: record.name, with: key) }
        var hash = SHA256()
        var size: Int64 = 0
        for (index, chunk) in record.chunks.enumerated() {
            var piece = try await read(chunk, of: record.name)
            if let seal {
                guard let opened = seal.open(piece, index: index, of: record.chunks.count) else {
                    throw BackupDamage("backup-chunk-damaged", "chunk \(chunk.name) is encrypted as another one")
                }
                piece = opened
            }
            hash.update(data: piece)
            size += Int64(piece.count)
            try await take(piece)
        }
        let digest = hash.finalize().hex
        guard size == record.snapshot.size, digest == record.snapshot.sha256 else {
            throw BackupDamage(
                "backup-snapshot-damaged",
                "its chunks add up to \(size) bytes with SHA-256 \(digest), not \(record.snapshot.size) with"
                    + " \(record.snapshot.sha256)"
            )
        }
    }

    private func opening(
        _ encryption: BackupEncryption,
        of name: BackupName,
        with key: ReaderKey?
    ) throws -> ChunkSeal {
        let place = try self.key(name, Self.recordName)
        guard let key else {
            throw KeyringError.unopened(
                secret: place.description,
                key: "no key",
                reason: "it is encrypted for \(encryption.recipients.joined(separator: ", "))"
            )
        }
        return try ChunkSeal(opening: encryption, at: place, with: key)
    }

    func read(_ chunk: BackupChunk, of name: BackupName) async throws -> [UInt8] {
        let place = try key(name, chunk.name)
        guard let object = try await LongOperation.within(Self.pieceLimit, { try await store.read(place) }) else {
            throw chunk.absence
        }
        let digest = object.bytes.sha256
        guard object.bytes.count == chunk.size, digest == chunk.sha256 else {
            throw BackupDamage(
                "backup-chunk-damaged",
                "chunk \(chunk.name) has \(object.bytes.count) bytes with SHA-256 \(digest), not \(chunk.size) with"
                    + " \(chunk.sha256)"
            )
        }
        return object.bytes
    }
}
