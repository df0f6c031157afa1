// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import StateStore

/// A note on a volume, next to the data, that says whose data it is.
///
/// - Shape: JSON, `identity.json`.
public struct VolumeNote: Codable, Sendable, Equatable {
    /// The cluster's DNS name.
    public var clusterName: String
    /// `main` or `events`.
    public var etcdCluster: String
    /// The record's `id`.
    public var id: String
    /// The record's epoch when the data was created.
    public var epoch: Int
    /// The member's name.
    public var member: String
    /// The member's incarnation.
    public var incarnation: Int
    /// Whether etcd has ever responded from this data; if the data disappears afterwards, it counts as lost.
    public var initialised: Bool
    /// Whether this was the only member when last checked, and may therefore start without asking the store.
    public var alone: Bool
    /// The releases of etcd that the data may be from, noted before each start; `nil` if unknown.
    public var releases: ReleaseRange?

    /// Whom to ask whether this is still a member if the store cannot be read; `nil` if only the store can tell.
    public var witnesses: Witnesses?
    /// The number of the last operator command that this data has outlived; `nil` if there was none.
    public var commandNumber: Int?
    /// The voters by name when the record was last read; `nil` once a restore has stopped this member.
    package var voters: [String: Voter]?
    /// etcd's error if it cannot open the data; `nil` again once it has served from it.
    package var damage: String?

    /// A member whose word is needed for a start without the store.
    package struct Voter: Codable, Sendable, Equatable {
        package var incarnation: Int
        /// The address of its machine; `nil` if that has not reported.
        package var address: String?

        package init(incarnation: Int, address: String?) {
            self.incarnation = incarnation
            self.address = address
        }
    }

    /// The other voters when the record was last read.
    public struct Witnesses: Codable, Sendable, Equatable {
        /// The ID under which they list this member.
        package var etcdID: UInt64
        package var clientURLs: [String]

        package init(etcdID: UInt64, clientURLs: [String]) {
            self.etcdID = etcdID
            self.clientURLs = clientURLs
        }
    }

    /// Creates a note.
    public init(
        clusterName: String,
        etcdCluster: String,
        id: String,
        epoch: Int,
        member: String,
        incarnation: Int,
        initialised: Bool = false,
        alone: Bool = false,
        releases: ReleaseRange? = nil
    ) {
        self.clusterName = clusterName
        self.etcdCluster = etcdCluster
        self.id = id
        self.epoch = epoch
        self.member = member
        self.incarnation = incarnation
        self.initialised = initialised
        self.alone = alone
        self.releases = releases
    }

    /// Creates the note of a member that has no data yet.
    package init(of member: String, in record: ClusterRecord, _ found: MemberRecord) {
        self.init(
            clusterName: record.clusterName,
            etcdCluster: record.etcdCluster,
            id: record.id,
            epoch: record.epoch,
            member: member,
            incarnation: found.incarnation,
            alone: record.members.count == 1
        )
    }

    /// Whether the data is the one that the record expects of a member.
    public func isOf(_ member: String, in record: ClusterRecord) -> Bool {
        guard let found = record.members[member] else { return false }
        return self.member == member && isOf(record) && epoch == record.epoch && incarnation == found.incarnation
    }

    /// Whether the data is from the record's cluster, whichever member and age.
    public func isOf(_ record: ClusterRecord) -> Bool {
        clusterName == record.clusterName && etcdCluster == record.etcdCluster && id == record.id
    }

    /// Whether the data is newer than a record, which then comes from an old copy of the store.
    package func isNewer(than record: ClusterRecord) -> Bool {
        isOf(record) && ((epoch, incarnation) > (record.epoch, record.incarnations) || hasOutlivedRestore(in: record))
    }

    /// Whether the record is about to stop the members for a restore that was abandoned or refused.
    private func hasOutlivedRestore(in record: ClusterRecord) -> Bool {
        guard case .restore(let restore)? = record.operation, restore.founder == nil, epoch == record.epoch,
            let commandNumber
        else { return false }
        return record.commandNumber ?? 0 <= commandNumber
    }

    /// Encodes the note as JSON with sorted keys.
    public func encoded() throws -> [UInt8] { try encodeForStore(self) }

    /// Decodes a note.
    ///
    /// - Throws: `DecodingError` if the bytes are not a note.
    public init(decoding bytes: [UInt8]) throws {
        self = try JSONDecoder().decode(VolumeNote.self, from: Data(bytes))
    }
}
