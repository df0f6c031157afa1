// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials
import StateStore

/// The result of test-restoring a backup.
///
/// - Shape: JSON at `etcd/<cluster>/backups/<name>/proof.json`; a later proof replaces it.
public struct BackupProof: Codable, Sendable, Equatable {
    /// When the backup was tested, ISO 8601 in UTC.
    public var tried: String
    /// The release of etcd that served the data; empty if the test did not get that far.
    public var etcdRelease: String
    /// The digest of the tested backup's record; empty if that was not readable.
    public var record: String
    /// Whether etcd's checksum of keys and values was compared, too.
    public var comparedHash: Bool
    /// What was wrong; `nil` if the backup is good.
    public var damage: BackupDamage?

    /// Whether everything was restored.
    public var isGood: Bool { damage == nil }

    /// Whether kopslite 0.5.0 or older has failed the backup for its ``SnapshotFacts/records``.
    var isMisjudgement: Bool {
        damage?.code == "backup-differs" && damage?.description.hasPrefix("the number of records is ") == true
    }

    func encoded() throws -> [UInt8] { try encodeForStore(self) }

    init?(decoding bytes: [UInt8]) {
        guard let proof = try? JSONDecoder().decode(Self.self, from: Data(bytes)) else { return nil }
        self = proof
    }

    package init(tried: Date, etcdRelease: String, record: String, comparedHash: Bool, damage: BackupDamage?) {
        self.tried = tried.formatted(.iso8601)
        self.etcdRelease = etcdRelease
        self.record = record
        self.comparedHash = comparedHash
        self.damage = damage
    }
}
