// SPDX-License-Identifier: Apache-2.0
public import NodeAPI

/// What the machines have agreed on about an etcd cluster: its members, their data, and the operation under way.
///
/// One object in the store, only changed by compare-and-swap. It is created before etcd first starts and kept for ever:
/// as long as it exists, no new cluster is created.
///
/// - Shape: JSON, `etcd/<name>/identity.json`.
public struct ClusterRecord: Codable, Sendable, Equatable {
    /// The cluster's DNS name.
    public var clusterName: String
    /// `main` or `events`.
    public var etcdCluster: String
    /// 32 random hex digits.
    public var id: String
    /// When the cluster was created, ISO 8601 in UTC by the founder's clock; `nil` if unknown.
    public var begun: String?
    /// 1 when the cluster is created, incremented with each restored backup.
    public var epoch: Int
    /// The highest lease token that has written here; a leader with a lower one has been replaced.
    public var fence: Int
    /// How many incarnations have been assigned; a member gets a new one each time it joins.
    public var incarnations: Int
    /// The oldest release among the voters when all were last healthy; `nil` if they never were.
    public var release: String?
    /// The members by name.
    public var members: [String: MemberRecord]
    /// The risky operation under way.
    public var operation: Operation?
    /// The last operator command that was carried out or refused.
    public var lastCommand: String?
    /// The number of the last command that was taken up.
    public var commandNumber: Int?
    /// The last refused restore, unless another one was started since.
    public var refusal: RestoreRefusal?
    /// The last restore that has served.
    public var origin: Origin?

    /// The backup from which an epoch has started, which is the newest until that epoch has one of its own.
    public struct Origin: Codable, Sendable, Equatable {
        package let backup: String
        package let epoch: Int

        package init(backup: String, epoch: Int) { (self.backup, self.epoch) = (backup, epoch) }
    }

    /// Creates the record of a new cluster with one member.
    public init(clusterName: String, etcdCluster: String, id: String, founder: String, begun: String? = nil) {
        self.clusterName = clusterName
        self.etcdCluster = etcdCluster
        self.id = id
        self.begun = begun
        epoch = 1
        fence = 0
        incarnations = 1
        members = [founder: MemberRecord(incarnation: 1, state: .founding)]
    }

    /// etcd's initial cluster token, which keeps members of different clusters apart.
    public var token: String { "\(id)-\(epoch)" }
    /// Whether the record was lost and rebuilt from reports, so that no data on a volume matches it.
    public var isRebuilt: Bool { members.values.contains { $0.state == .voter && $0.etcdID == nil } }
    /// The names of the voters.
    public var voters: [String] { members.filter { $0.value.state == .voter }.keys.sorted() }

    package var isRestoring: Bool { if case .restore? = operation { true } else { false } }

    package mutating func nextIncarnation() -> Int {
        incarnations += 1
        return incarnations
    }
}

/// What the machines have agreed on about one member.
public struct MemberRecord: Codable, Sendable, Equatable {
    /// How far a member has been added.
    public enum State: String, Codable, Sendable {
        /// It is creating the cluster, possibly from a backup.
        case founding
        /// It is being added as a learner.
        case joining
        /// It is a voter.
        case voter
    }

    /// Which time of joining this is: data of another incarnation does not belong to this member.
    public var incarnation: Int
    /// How far it has been added.
    public var state: State
    /// etcd's ID for the member, once it has one.
    public var etcdID: UInt64?
    /// The machine from which it joins; no other machine with a volume for it may prepare itself.
    public var machine: String?

    /// Creates a member record.
    public init(incarnation: Int, state: State, etcdID: UInt64? = nil, machine: String? = nil) {
        self.incarnation = incarnation
        self.state = state
        self.etcdID = etcdID
        self.machine = machine
    }
}

/// A risky operation on an etcd cluster, of which there is one at a time.
public enum Operation: Codable, Sendable, Equatable {
    /// A member is added as a learner and promoted once it has caught up.
    case join(member: String)
    /// A member is removed.
    case remove(member: String, etcdID: UInt64)
    /// A member's etcd is restarted with another release or other settings.
    case restart(member: String)
    /// The cluster is restored from a backup, as an operator commanded.
    case restore(Restore)

    /// The progress of a restore.
    public struct Restore: Codable, Sendable, Equatable {
        /// The command's ID.
        public var command: String
        /// The backup's name.
        public var backup: String
        /// The digest of the backup's record, if the command named it.
        public var digest: String?
        /// The members that will not come back as they were, according to the operator.
        public var lost: [String]
        /// The member that restores the backup; `nil` while the old members are being stopped.
        public var founder: String?
        /// The last epoch that served; data of a later one comes from an attempt at this restore.
        public var served: Int?
        /// Whether the backup is known to be good: if `false`, members keep running until it is; `nil` means `true`.
        public var isTried: Bool?

        /// Creates a restore.
        public init(
            command: String,
            backup: String,
            lost: [String],
            founder: String? = nil,
            served: Int? = nil,
            isTried: Bool? = nil
        ) {
            self.command = command
            self.backup = backup
            self.lost = lost
            self.founder = founder
            self.served = served
            self.isTried = isTried
        }
    }
}

/// Why a restore was refused before any member stopped.
public struct RestoreRefusal: Codable, Sendable, Equatable {
    /// The command's ID.
    public var command: String
    /// The backup's name.
    public var backup: String
    /// What testing the backup revealed.
    public var reason: AgentFailure

    /// Creates a refusal.
    public init(command: String, backup: String, reason: AgentFailure) {
        self.command = command
        self.backup = backup
        self.reason = reason
    }
}

extension Operation {
    /// The operation for people, such as `addition of member b`.
    public var text: String {
        switch self {
        case .join(let member): "addition of member \(member)"
        case .remove(let member, _): "removal of member \(member)"
        case .restart(let member): "restart of member \(member)"
        case .restore(let restore): "restore of backup \(restore.backup)"
        }
    }
}
