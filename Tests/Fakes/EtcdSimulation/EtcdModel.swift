// SPDX-License-Identifier: Apache-2.0
import EtcdManager

/// A member's data on a disk.
struct EtcdDisk: Sendable, Equatable {
    var cluster: Int
    var memberID: UInt64
    /// The number of log entries it has.
    var index: Int
    /// The minor release that last wrote it.
    var minor: Int
    /// Whether etcd cannot open it.
    var isDamaged = false
}

/// What members are declared to run.
struct Declaration: Sendable, Equatable {
    /// Flags and other settings, which may change in any way.
    var settings = 1
    /// The minor release of etcd 3.
    var minor = 4

    /// A patch release from which the next minor can be reached.
    var release: String { "3.\(minor).30" }
}

struct EtcdProcess: Sendable {
    var release: Declaration
    var member: String
}

/// The membership according to a cluster's log.
struct Configuration: Sendable, Equatable {
    var voters: Set<UInt64>
    var learners: Set<UInt64>
    var urls: [UInt64: String]

    var quorum: Int { MembershipView.quorum(of: voters.count) }
}

/// The committed log of one cluster.
struct EtcdLog: Sendable {
    enum Entry: Sendable {
        case write(Int)
        case configuration(Configuration)
    }

    var token: String
    var entries: [Entry]
    var leader: UInt64 = 0

    /// The membership as known to a member with only part of the log.
    func configuration(at index: Int) -> Configuration? {
        for entry in entries.prefix(index).reversed() {
            if case .configuration(let configuration) = entry { return configuration }
        }
        return nil
    }

    func writes(upTo index: Int) -> Set<Int> {
        var writes: Set<Int> = []
        for case .write(let number) in entries.prefix(index) { writes.insert(number) }
        return writes
    }
}

/// All etcd clusters that ever existed, and what clients were promised.
///
/// Consensus itself is taken for granted: entries are committed by a quorum of members that have the full log. What the
/// manager can get wrong is who counts towards a quorum, such as members without their data or from another cluster. A
/// quorum may then lack committed entries, which this model detects.
struct EtcdModel: Sendable {
    var logs: [EtcdLog] = []
    /// The only cluster that may serve clients.
    var lawful: Int?
    /// The writes acknowledged to clients.
    var acknowledged: Set<Int> = []
    var lastWrite = 0
    var lastMemberID: UInt64 = 0
}
