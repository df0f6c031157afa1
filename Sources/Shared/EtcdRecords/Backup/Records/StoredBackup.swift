// SPDX-License-Identifier: Apache-2.0
package import Core
public import FoundationEssentials

/// A backup as listed in the store, whole or damaged.
public struct StoredBackup: Sendable, Equatable {
    /// How far a backup can be trusted.
    public enum ProofStatus: Int, Sendable, Comparable {
        /// It could not be restored.
        case failed
        /// It was never tested.
        case unproven
        /// It was restored successfully.
        case proven

        /// Orders the less trusted first.
        public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
    }

    /// The backup's name.
    public var name: BackupName
    /// The backup's record; `nil` if it cannot be read.
    public var record: BackupRecord?
    /// What is wrong with the record, or which of its chunks is missing.
    public var damage: BackupDamage?
    /// The last proof of this very record; proofs of other bytes do not count.
    public var proof: BackupProof?
    /// Whether its last test has failed for a reason that says nothing about it, so that it counts as untested.
    package let isMisjudged: Bool

    /// Creates a stored backup; a proof that has misjudged it is left out.
    public init(name: BackupName, record: BackupRecord?, damage: BackupDamage? = nil, proof: BackupProof? = nil) {
        self.name = name
        self.record = record
        self.damage = damage
        isMisjudged = proof?.isMisjudgement == true
        self.proof = isMisjudged ? nil : proof
    }

    /// How far it can be trusted.
    public var proofStatus: ProofStatus {
        if damage != nil { return .failed }
        guard let proof else { return .unproven }
        return proof.isGood ? .proven : .failed
    }

    /// Why the backup cannot be restored, according to its record or the last test; `nil` if there is no known reason.
    public var flaw: BackupDamage? { damage ?? proof?.damage }

    /// The same as a failure of an operation that needs this backup.
    package func fault(_ commands: OperatorCommands) -> Failure? { flaw?.failure(of: name.description, commands) }

    /// Whether it was taken before anything had been written to etcd.
    package var isBlank: Bool { record?.snapshot.keys == 0 && name.revision <= 1 }

    /// When the backup was last tested.
    public var tried: Date? { proof.flatMap { try? Date($0.tried, strategy: .iso8601) } }
}

extension [StoredBackup] {
    /// Those whose test proves something: a blank one counts only as long as nothing has been written.
    var provable: [StoredBackup] { allSatisfy(\.isBlank) ? self : filter { !$0.isBlank } }
}
