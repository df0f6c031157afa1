// SPDX-License-Identifier: Apache-2.0
public import StateStore

/// The description of a backup; a backup without a record does not exist.
///
/// - Shape: JSON, ``BackupRecord/encoded()``, at `etcd/<cluster>/backups/<name>/meta.json`.
public struct BackupRecord: Codable, Sendable, Equatable {
    /// The backup's name.
    public var name: BackupName
    /// The cluster that the data belongs to.
    public var source: BackupSource
    /// The member that the backup was taken from.
    public var member: String
    /// The release of etcd that this member ran, such as `3.4.23`.
    public var etcdRelease: String
    /// Why it was taken.
    public var reason: BackupReason
    /// When it was taken, ISO 8601 in UTC.
    public var taken: String
    /// What the snapshot contains.
    public var snapshot: SnapshotFacts
    /// The chunks of the snapshot, in order.
    public var chunks: [BackupChunk]
    /// How the chunks are encrypted; `nil` if they are not.
    public var encryption: BackupEncryption?

    package init(
        name: BackupName,
        source: BackupSource,
        member: String,
        etcdRelease: String,
        reason: BackupReason,
        taken: String,
        snapshot: SnapshotFacts,
        chunks: [BackupChunk],
        encryption: BackupEncryption? = nil
    ) {
        self.name = name
        self.source = source
        self.member = member
        self.etcdRelease = etcdRelease
        self.reason = reason
        self.taken = taken
        self.snapshot = snapshot
        self.chunks = chunks
        self.encryption = encryption
    }

    /// The ``member`` of a backup that has come from a file or another store.
    package static let importer = "imported"

    /// Whether it has come from a file or another store; release 0.5.0 says that of a sealed file only in the reason.
    package var isImported: Bool { member == Self.importer || reason.description.hasPrefix("before: restore of ") }
}

/// The cluster that a backup belongs to.
public struct BackupSource: Codable, Sendable, Equatable {
    /// The cluster's DNS name.
    public var clusterName: String
    /// `main` or `events`.
    public var etcdCluster: String
    /// The etcd cluster's identity (``ClusterRecord/id``).
    public var identity: String
    /// The cluster's epoch (``ClusterRecord/epoch``).
    public var epoch: Int

    /// Creates a source.
    public init(clusterName: String, etcdCluster: String, identity: String, epoch: Int) {
        self.clusterName = clusterName
        self.etcdCluster = etcdCluster
        self.identity = identity
        self.epoch = epoch
    }
}

/// A chunk of a snapshot as stored.
public struct BackupChunk: Codable, Sendable, Equatable {
    /// Its name below the backup's, a number from 0.
    public var name: String
    /// Its size in bytes, as stored.
    public var size: Int
    /// The SHA-256 of the stored bytes, 64 hex digits, which can be checked without a key.
    public var sha256: String
}

/// How a backup is encrypted.
///
/// One random key encrypts the chunks (ChaCha20-Poly1305, RFC 8439). Each chunk's number, the number of chunks and the
/// backup's place in the store are authenticated. That key is encrypted for each recipient (HPKE).
public struct BackupEncryption: Codable, Sendable, Equatable {
    /// The key of the chunks, encrypted for each recipient.
    public var key: SealedSecret
    /// The keys that can decrypt it.
    public var recipients: [String] { key.boxes.map(\.key) }
}
