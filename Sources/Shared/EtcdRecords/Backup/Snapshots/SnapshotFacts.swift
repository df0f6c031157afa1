// SPDX-License-Identifier: Apache-2.0

/// Facts about a snapshot that show whether a restore has brought everything back.
public struct SnapshotFacts: Codable, Sendable, Equatable {
    /// The size in bytes.
    public var size: Int64
    /// The SHA-256 of the file, 64 hex digits.
    public var sha256: String
    /// etcd's own checksum of the whole file, as printed by `snapshot status`.
    public var hash: UInt32
    /// The newest revision of the data.
    public var revision: Int64
    /// The number of keys at that revision; `nil` if the member did not say.
    public var keys: Int64?
    /// What `snapshot status` has counted: all records in the file before 3.6, and only live keys from then on.
    ///
    /// It proves nothing, since the release that has counted is not known.
    public var records: Int64
    /// etcd's checksum of keys and values; `nil` if the member did not say.
    public var hashKV: KVHash?

    /// Creates the facts.
    public init(
        size: Int64,
        sha256: String,
        hash: UInt32,
        revision: Int64,
        keys: Int64?,
        records: Int64,
        hashKV: KVHash?
    ) {
        self.size = size
        self.sha256 = sha256
        self.hash = hash
        self.revision = revision
        self.keys = keys
        self.records = records
        self.hashKV = hashKV
    }
}

/// etcd's checksum of its keys and values up to a revision.
///
/// Two checksums are only comparable if both were compacted at the same revision and computed by the same release,
/// since patch releases differ in what they include.
///
/// - Source: etcd v3.4 `rpc.proto`, HashKV; etcd issue 18274.
public struct KVHash: Codable, Sendable, Equatable {
    /// The checksum.
    public var hash: UInt32
    /// The revision up to which the data was compacted; -1 if it never was.
    public var compactRevision: Int64
}
