// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// The problems of a member with a running etcd that an operator has to solve, and their messages.
struct MemberProblem: Sendable {
    static let full = MemberReport.fullCode
    static let silent = MemberReport.silentCode
    static let low = "etcd-volume-low"
    static let crowded = "etcd-quota-near"

    /// The problems that leave no space for a copy of the database.
    static let lacksOfRoom: Set<String> = [full, low]

    /// The member, such as `member a of etcd demo.example.com/main`.
    private let subject: String
    private let etcdCluster: String
    private let commands: OperatorCommands
    /// How to make its volume larger.
    private let growth: String
    /// The releases that its data may be from.
    private let releases: ReleaseRange?

    init(of member: String, in record: ClusterRecord, growth: String, releases: ReleaseRange? = nil) {
        self.releases = releases
        subject = "member \(member) of etcd \(record.clusterName)/\(record.etcdCluster)"
        etcdCluster = record.etcdCluster
        commands = record.commands
        self.growth = growth
    }

    /// etcd exits on every start because it cannot write.
    func full(_ room: VolumeSpace, cause: (any Error)? = nil) -> Failure {
        Failure(
            .permanent,
            code: MemberReport.fullCode,
            "the volume of \(subject) is full, so etcd exits whenever it starts: \(text(room.free)) of"
                + " \(text(room.size)) free",
            hint: "\(growth); the file system then grows automatically and etcd recovers",
            cause: cause
        )
    }

    /// etcd is running, or restarting again and again, but does not respond.
    var silent: Failure {
        Failure(
            .waiting,
            code: MemberReport.silentCode,
            "\(subject) is running but does not respond",
            hint:
                "see journalctl -u etcd-\(etcdCluster) on its machine; after a start, etcd only responds once a quorum"
                + " of members is up"
        )
    }

    /// etcd responds, but serves nobody.
    var leaderless: Failure {
        Failure(
            .waiting,
            code: MemberReport.silentCode,
            "\(subject) has no leader",
            hint: "check that a majority of the members runs, and that their machines reach each other's peer port"
        )
    }

    /// etcd exits again and again, for a reason that is not known to lie in its data.
    func crashing(_ error: String) -> Failure {
        let remedy =
            if let releases, releases.spansMinors {
                "etcd \(releases.newest) has not served from this data: declare a later patch release of it, or"
                    + " \(releases.oldest) again"
            } else {
                "if its data is the cause and a majority is healthy, rename the directory data on its volume, and the"
                    + " member is rebuilt"
            }
        return Failure(
            .waiting,
            code: MemberReport.silentCode,
            "\(subject) exits whenever it starts: \(error)",
            hint: "see journalctl -u etcd-\(etcdCluster) on its machine; \(remedy)"
        )
    }

    /// etcd exits on every start because it cannot open its data.
    func damaged(_ error: String) -> Failure {
        Failure(
            .permanent,
            code: MemberReport.damagedCode,
            "the data of \(subject) cannot be opened: \(error)",
            hint:
                "a healthy majority of three or more members rebuilds it automatically, and the old data stays in"
                + " data.damaged on its volume; otherwise restore a backup: \(commands.restore())"
        )
    }

    /// There is no space for a copy of the database.
    func low(_ room: VolumeSpace) -> Failure {
        Failure(
            .permanent,
            code: Self.low,
            "the volume of \(subject) is nearly full: \(text(room.free)) of \(text(room.size)) free",
            hint:
                "\(growth); the file system then grows automatically. The directories data.replaced and data.damaged"
                + " on it hold former data, and may be deleted"
        )
    }

    /// The database is about to reach its quota.
    func crowded(_ room: VolumeSpace, holding bytes: Int64) -> Failure {
        let isLargest = room.quota >= VolumeSpace.largestQuota
        return Failure(
            .permanent,
            code: Self.crowded,
            "the database of \(subject) has reached \(text(bytes)), and etcd accepts no more writes at"
                + " \(text(room.quota))",
            hint: isLargest
                ? "delete keys that are not needed: this is the largest quota that etcd supports"
                : "\(growth), which also raises the quota, or delete keys that are not needed"
        )
    }

    private func text(_ bytes: Int64) -> String { BackupTable.size(bytes) }
}
