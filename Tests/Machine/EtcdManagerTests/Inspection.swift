// SPDX-License-Identifier: Apache-2.0
import EtcdRecords

@testable import EtcdManager

extension BackupProver {
    /// Tests the backups that are due and returns them with their proofs, including damaged ones.
    ///
    /// - Throws: As ``prove(_:)``, after all due backups were attempted.
    func proveDue() async throws -> [StoredBackup] {
        var tried: [StoredBackup] = []
        try await proveDue(after: BackupAttempts(), into: &tried)
        return tried
    }
}

extension EtcdRange {
    /// The keys with a prefix; all keys if it is empty.
    static func prefix(_ prefix: String) -> EtcdRange { .prefix(Array(prefix.utf8)) }
}

/// The remaining and the granted seconds of a lease.
struct EtcdLease: Decodable, Equatable {
    var remaining: Int64
    var granted: Int64

    enum CodingKeys: String, CodingKey {
        case remaining = "TTL"
        case granted = "grantedTTL"
    }

    init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        remaining = try container.number(.remaining)
        granted = try container.number(.granted)
    }
}

extension EtcdGateway {
    /// Reads a lease; `nil` if there is none with this ID.
    func lease(_ id: Int64, at endpoint: String) async throws -> EtcdLease? {
        let lease: EtcdLease = try await call("/v3/lease/timetolive", ["ID": GatewayNumber(id)], at: endpoint)
        return lease.remaining >= 0 ? lease : nil
    }
}
