// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// How a leader avoids releases of etcd from which there is no way back.
@Suite struct ReleaseStepTests {
    /// A member that would refuse to restart must not get the turn, or it would block everything else.
    @Test func aMemberWhoseReleaseIsRefusedGetsNoTurn() throws {
        var view = MembershipView.threeMembers("3.4.23", isCurrent: false)
        view.release = "3.6.4"
        let spec = EtcdSpec(clusterName: "c", etcdCluster: "main", members: ["a", "b", "c"], peerURLs: [:])
        func next() -> LeaderStep? { LeaderStep.next(view, spec: spec, command: nil, token: 1) }
        #expect(next() == nil)
        view.record.operation = .restart(member: "b")
        #expect(next() == .endRestart(member: "b"), "an earlier turn is given back")
        view.record.operation = nil
        view.release = "3.5.21"
        #expect(next() == .beginRestart(member: "b"), "the leader comes last")
        // Once all members have reached it, that is recorded, and the next upgrade may follow.
        for name in ["a", "b", "c"] { view.statuses[name]?.version = "3.5.21" }
        #expect(next() == .recordRelease("3.5.21"))
        view.record.operation = .join(member: "d")
        #expect(next() == .recordRelease("3.5.21"), "or a joining member would be checked against the old release")
        view.record.operation = nil
        view.statuses["c"]?.version = "3.4.23"
        #expect(next() == .beginRestart(member: "b"), "one member is still behind")
    }

    /// Its own data may be patched, but a snapshot brings data from the others.
    @Test func whoeverIsBehindKeepsTheOthersFromTheReleaseAfterAPatch() throws {
        var view = MembershipView.threeMembers("3.5.30")
        view.record.release = "3.5.16"
        let record = view.record
        #expect(LeaderStep.recordRelease(view) == .recordRelease("3.5.30"), "patch releases count here")
        view.release = "3.6.4"
        let objection = {
            SafetyRules.all.objection(to: .restart(member: "b", view: view.during(.restart(member: "b"))))
        }
        #expect(objection()?.contains("there is still data from 3.5.16") == true)
        view.record.release = "3.5.30"
        #expect(objection() == nil)
        #expect(LeaderStep.recordRelease(view) == nil)
        view.reports["c"]?.releases = ReleaseRange("3.5.20")
        #expect(objection()?.contains("there is still data from 3.5.20") == true)
        let run = RiskyAction.run(release: "3.6.4", member: "d", data: nil, record: record)
        #expect(
            SafetyRules.all.objection(to: run)?.contains("there is still data from 3.5.16") == true,
            "the same applies to a joining member"
        )
        view.statuses["c"]?.version = "3.5.20-custom"
        #expect(LeaderStep.recordRelease(view) == .recordRelease("3.5.20-custom"), "patch releases may go back")
        view.statuses["c"]?.version = "3.4.23"
        #expect(LeaderStep.recordRelease(view) == nil, "minor releases may not")
    }
}
