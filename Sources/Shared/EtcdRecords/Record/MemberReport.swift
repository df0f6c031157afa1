// SPDX-License-Identifier: Apache-2.0
public import NodeAPI

/// A machine's report on the member whose volume it has; only that machine writes it.
///
/// - Shape: JSON, `etcd/<name>/reports/<member>.json`.
public struct MemberReport: Codable, Sendable, Equatable {
    /// The state of a member's data.
    public enum Data: String, Codable, Sendable {
        /// The volume is empty, and may be used for a new member.
        case none
        /// The volume holds data of an incarnation that is no longer a member.
        case stale
        /// The volume holds data that is not known to be from this cluster, so it is left untouched.
        case foreign
        /// The member's data was there, and is gone or cannot be opened.
        case lost
        /// The volume is prepared, but etcd has not responded from it yet.
        case prepared
        /// The member's data is there and has served.
        case good
    }

    /// The machine.
    public var machine: String
    /// The machine's address, to which the member's name resolves, such as `10.0.0.2`.
    public var address: String
    /// The URL at which clients reach the member, such as `https://10.0.0.2:2379`.
    public var clientURL: String
    /// The state of the member's data.
    public var data: Data
    /// The incarnation that the data belongs to.
    public var incarnation: Int?
    /// The epoch that the data belongs to.
    public var epoch: Int?
    /// Whether etcd is running.
    public var isRunning: Bool
    /// When etcd was first found to have ended, ISO 8601 in UTC; `nil` while it runs, or if it never did.
    public var ended: String?
    /// Whether etcd runs as currently declared; if not, it needs a restart.
    public var isCurrent: Bool
    /// The restore for which etcd was stopped.
    public var stoppedFor: String?
    /// The releases of etcd that the data may be from.
    public var releases: ReleaseRange?
    /// The problem that an operator has to solve, if any.
    public var trouble: AgentFailure?
    /// Seconds between backups of the cluster, if the machine knows; `nil` for those of ``BackupPolicy/standard``.
    public var backupInterval: Double?
    /// Whether etcd has answered that it has no leader; `nil` means no.
    package var isLeaderless: Bool?
    /// Whether etcd has new settings and keeps its turn until they have proven themselves; `nil` means no.
    package var isOnTrial: Bool?
    /// Whether the trial of a new minor has failed here, so that the member could not use a turn; `nil` means no.
    package var isUpgradeDelayed: Bool?
    /// The other voters that did not serve when this one did; `nil` for none.
    package var unhealthyPeers: [String]?

    /// Whether etcd is running, or restarting again and again, without responding.
    public var isSilent: Bool { isRunning && MemberReport.silences.contains(trouble?.code ?? "") }

    /// Whether the address and the URL have only characters that are safe in `/etc/hosts` and in lists of endpoints.
    var hasPlainAddresses: Bool {
        (address + clientURL).allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".:-/[]".contains($0)) }
    }

    /// Creates a report.
    public init(
        machine: String,
        address: String,
        clientURL: String,
        data: Data,
        incarnation: Int? = nil,
        epoch: Int? = nil,
        isRunning: Bool = false,
        isCurrent: Bool = true,
        stoppedFor: String? = nil,
        releases: ReleaseRange? = nil
    ) {
        self.machine = machine
        self.address = address
        self.clientURL = clientURL
        self.data = data
        self.incarnation = incarnation
        self.epoch = epoch
        self.isRunning = isRunning
        self.isCurrent = isCurrent
        self.stoppedFor = stoppedFor
        self.releases = releases
    }
}

extension MemberReport {
    package static let fullCode = "etcd-volume-full"
    package static let silentCode = "etcd-not-serving"
    package static let damagedCode = "etcd-data-damaged"
    /// The problems that keep etcd from responding.
    package static let silences: Set<String> = [fullCode, silentCode, damagedCode]
    /// The tenths of its quota from which a database is reported.
    package static let crowdedTenths: Int64 = 8
}
