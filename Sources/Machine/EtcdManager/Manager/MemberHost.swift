// SPDX-License-Identifier: Apache-2.0
public import Core

/// The machine that a member's volume is attached to, as the manager uses it.
public protocol MemberHost: Sendable {
    /// Looks at the volume and at etcd.
    ///
    /// Also claims the volume, mounts its file system, and gives a running etcd its renewed certificates. If the volume
    /// now belongs to another machine, etcd is stopped.
    ///
    /// - Throws: `Failure` if there is no volume, or if it is not ours.
    func look() async throws -> MemberObservation
    /// Creates a file system on a blank volume and mounts it.
    func format() async throws
    /// Atomically replaces the note on the volume.
    func write(_ note: VolumeNote) async throws
    /// Moves the data to where etcd does not find it, deleting only what was previously set aside as the same kind.
    func setAside(_ kind: DisplacedData) async throws
    /// Does the same with data that etcd cannot open, which must not push out data that has served.
    func setAsideDamaged() async throws
    /// Restores a backup into etcd's data directory, as a cluster of this one member.
    func lay(backup: String, for start: EtcdStart) async throws
    /// Makes the members' names resolve to these addresses on the machine.
    func resolve(_ addresses: [String: String]) async throws
    /// Throws if no binary of the declared release can be started, so that the volume is not noted as served by it.
    func checkStart() async throws
    /// Starts etcd, or restarts it if it does not run as declared.
    func start(_ start: EtcdStart) async throws
    /// Stops etcd; does nothing if it is not running.
    func stop() async throws
    /// The space on the member's volume; `nil` if unknown.
    func room() async throws -> VolumeSpace?
}

/// What kind of data was moved out of etcd's way.
public enum DisplacedData: String, Sendable {
    /// A member's data, which may have served.
    case replaced
    /// Data restored by an attempt at the current restore, which must not push out what served before.
    case unfinished
}

/// What a member's etcd is started with beyond its machine's settings; etcd only reads it while it has no data.
public struct EtcdStart: Sendable, Equatable {
    /// Whether to create a cluster or join one.
    public var state: EtcdUnit.ClusterState
    /// The initial cluster token.
    public var token: String
    /// This member's name.
    public var member: String
    /// The peer URLs of all members by name, including this one.
    public var peers: [String: String]
    /// The release that was found to suit the data; a host that would now run another one throws instead.
    public var release: String?
    /// Whether that is the release that ran last, not the declared one; a host without it throws ``NoFormerProgram``.
    package var isFormer = false

    /// Refuses to continue with a release other than the one that was checked.
    ///
    /// - Throws: ``Failure`` `etcd-declaration-changed` (transient).
    func requireRelease(_ declared: String) throws {
        guard let release, release != declared else { return }
        throw Failure(
            .transient,
            code: "etcd-declaration-changed",
            "the declared release changed to etcd \(declared) during this pass, which had checked \(release)",
            hint: "nothing to do: the next pass uses the new declaration"
        )
    }
}

/// What was found on a machine.
public struct MemberObservation: Sendable, Equatable {
    /// The volume.
    public enum Volume: Sendable, Equatable {
        /// Nothing is on it according to three tests, or only a file system that this machine did not finish creating.
        case blank
        /// It is mounted; with its note, and whether it has etcd data.
        case mounted(note: VolumeNote?, hasData: Bool)
    }

    /// The etcd process.
    public enum Process: Sendable, Equatable {
        case stopped
        /// It runs with the current or an earlier declaration; also current if it could not be started as declared.
        case running(isCurrent: Bool)
    }

    /// The volume.
    public var volume: Volume
    /// The etcd process.
    public var process: Process

    /// Creates an observation.
    public init(volume: Volume, process: Process) {
        self.volume = volume
        self.process = process
    }

    var note: VolumeNote? { if case .mounted(let note, _) = volume { note } else { nil } }
    var hasData: Bool { if case .mounted(_, let hasData) = volume { hasData } else { false } }
    /// The releases that the data may be from; `nil` if there is no data, or if they are unknown.
    var releases: ReleaseRange? { hasData ? note?.releases : nil }
    var isRunning: Bool { process != .stopped }
    var isCurrent: Bool { process != .running(isCurrent: false) }
}

/// The declaration of an etcd cluster.
public struct EtcdSpec: Sendable, Equatable {
    /// The cluster's DNS name.
    public var clusterName: String
    /// `main` or `events`.
    public var etcdCluster: String
    /// The members' names.
    public var members: [String]
    /// The number of the declaration, which grows with each new one; `nil` if declarations have none.
    public var generation: Int?
    /// The peer URL of each member, whichever machine its volume is attached to.
    ///
    /// These are names rather than addresses: two members whose volumes swap machines would have to take over each
    /// other's address, and a joining member would be mistaken for the other.
    public var peerURLs: [String: String]
    /// The peer URL of any other member, with `*` in place of its name; `nil` if there are none.
    public var peerURLPattern: String?
    /// The release of etcd, such as `3.4.23`; `nil` to run whatever the machines have, unchecked.
    public var release: String?
    /// How an operator makes a member's volume larger.
    public var growth: String
    /// Seconds between backups; `nil` for those of ``BackupPolicy/standard``.
    public var backupInterval: Double?

    /// Creates a declaration.
    public init(
        clusterName: String,
        etcdCluster: String,
        members: [String],
        peerURLs: [String: String] = [:],
        peerURLPattern: String? = nil,
        release: String? = nil,
        growth: String = "make the volume larger",
        backupInterval: Double? = nil
    ) {
        self.clusterName = clusterName
        self.etcdCluster = etcdCluster
        self.members = members
        self.peerURLs = peerURLs
        self.peerURLPattern = peerURLPattern
        self.release = release
        self.growth = growth
        self.backupInterval = backupInterval
    }

    /// The peer URL of a member, declared or not.
    func peerURL(of member: String) -> String? {
        peerURLs[member]
            ?? peerURLPattern?.split(separator: "*", omittingEmptySubsequences: false).joined(separator: member)
    }

    /// The peer URLs of these members.
    func peerURLs(of members: some Sequence<String>) -> [String: String] {
        Dictionary(uniqueKeysWithValues: Set(members).compactMap { name in peerURL(of: name).map { (name, $0) } })
    }
}

/// The backups, as far as decisions need them.
public protocol BackupVault: Sendable {
    /// Whether there is no backup of this etcd cluster, however old.
    func isEmpty() async throws -> Bool
    /// Takes a backup from a member now, with a reason for its record; returns once it is complete.
    ///
    /// - Throws: `Failure` `etcd-backup-under-way` (waiting) if it takes longer than a pass may.
    func take(before step: String, from endpoint: String) async throws
    /// The newest backup that was taken before a step; `nil` if there is none.
    func taken(before step: String) async throws -> String?
    /// Why a backup cannot be restored, after testing it if nobody has yet; `nil` if it can.
    ///
    /// - Throws: `Failure` `etcd-backup-under-way` (waiting) during the test, and whatever prevents testing it here.
    func fault(of backup: String) async throws -> Failure?
    /// The digest of a backup's record; `nil` if that cannot be read.
    func digest(of backup: String) async throws -> String?
}

extension BackupVault {
    /// The failure if a backup is not the one that an operator has chosen; `nil` if it is, or if no digest was named.
    func mismatch(of backup: String, with wanted: String?, _ commands: OperatorCommands) async throws -> Failure? {
        guard let wanted, try await digest(of: backup) != wanted else { return nil }
        return BackupDamage("backup-replaced", "its record does not have the digest that the command names").failure(
            of: backup,
            commands
        )
    }
}
