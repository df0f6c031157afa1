// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization
import TestSupport
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// Reclaims space in real clusters.
@Suite(.serialized, .tier(.etcd), .timeLimit(.minutes(3)))
struct RealSpaceTests {
    /// Simulates time between passes, and records the defragmented members.
    private final class Diary: Sendable {
        private let state = Mutex((time: Duration.zero, pauses: [String]()))
        var now: Duration { state.withLock { $0.time } }
        var pauses: [String] { state.withLock { $0.pauses } }
        func wait(_ time: Duration) { state.withLock { $0.time += time } }
        func note(_ member: String?) { state.withLock { if let member { $0.pauses.append(member) } } }
    }

    /// All that the operator does is to delete keys.
    @Test(arguments: EtcdBinaries.minors) func afterAFilledQuotaWritesAreTakenAgain(minor: Int) async throws {
        let flags = ["--quota-backend-bytes=2000000"]
        try await RealEtcdCluster.run(EtcdBinaries(minor: minor), flags: flags) { cluster in
            let (gateway, a, diary) = (cluster.gateway, cluster.endpoint("a"), Diary())
            #expect(try await gateway.quota(of: a) == 2_000_000)
            let value = [UInt8](repeating: 1, count: 100_000)
            let keeper = SpaceKeeper(
                etcd: gateway,
                history: SpaceHistory(),
                growth: "make it larger",
                now: { diary.now },
                pauses: { diary.note($0) }
            )
            func isDone() async throws -> Bool {
                // A new leader may reject requests at first.
                do {
                    try await keeper.pass(try await Self.view(of: cluster))
                    return true
                } catch let error where error is Failure || error is EtcdError {
                    return false
                }
            }
            // Defragmenting may first make room for more.
            var full: Failure?
            var round: UInt8 = 0
            while full == nil {
                try await Self.fill(cluster, below: round, with: value)
                do {
                    try await keeper.pass(try await Self.view(of: cluster))
                } catch let failure as Failure {
                    full = failure
                }
                round += 1
                diary.wait(.seconds(60))
            }
            #expect(full?.code == "etcd-alarm-nospace" && full?.hint?.contains("make it larger") == true)

            try await gateway.deletePrefix([], at: a)
            while try await !isDone() { diary.wait(.seconds(60)) }
            #expect(Set(diary.pauses) == ["a", "b", "c"])
            try await gateway.put([1], value, at: a)
            #expect(try await gateway.alarms(at: a).isEmpty)
        }
    }

    /// Writes keys with this first byte until every member has raised its alarm.
    private static func fill(_ cluster: RealEtcdCluster, below prefix: UInt8, with value: [UInt8]) async throws {
        let gateway = cluster.gateway
        try await expectRejected {
            for n in 0..<UInt8.max { try await gateway.put([prefix, n], value, at: cluster.endpoint("a")) }
        }
        // A member rejects writes before it raises its alarm, which takes time to reach the others.
        for name in ["a", "b", "c"] { while try await gateway.alarms(at: cluster.endpoint(name)).isEmpty {} }
    }

    /// The cluster as seen by its leader.
    private static func view(of cluster: RealEtcdCluster) async throws -> MembershipView {
        var record = ClusterRecord(clusterName: "c", etcdCluster: "main", id: "1", founder: "a")
        record.members = [:]
        var view = MembershipView(record: record)
        for name in ["a", "b", "c"] {
            let status = try await cluster.gateway.status(of: cluster.endpoint(name))
            view.record.members[name] = MemberRecord(incarnation: 1, state: .voter, etcdID: status.memberID)
            view.statuses[name] = status
            view.reports[name] = MemberReport(
                machine: name,
                address: "",
                clientURL: cluster.endpoint(name),
                data: .good,
                isRunning: true
            )
        }
        return view
    }
}
