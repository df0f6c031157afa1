// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// The leader's next step; above all, it must never wait for something that cannot happen.
@Suite struct LeaderStepTests {
    private var spec = EtcdSpec(
        clusterName: "c",
        etcdCluster: "main",
        members: ["a", "b", "c"],
        peerURLPattern: "https://*.example:2380",
        release: "3.5.30"
    )
    private var view = MembershipView.threeMembers("3.5.30")

    private func next() -> LeaderStep? { LeaderStep.next(view, spec: spec, command: nil, token: 1) }

    @Test func whereAllIsAsDeclaredNothingIsDone() { #expect(next() == nil) }

    /// All members trust the wrong CA and see no leader, so each needs the restart that fixes it.
    @Test mutating func withoutAQuorumMembersRestartInTurnAllTheSame() {
        for name in ["a", "b", "c"] {
            view.reports[name]?.isCurrent = false
            view.statuses[name]?.leader = 0
        }
        #expect(next() == nil, "this may be an election")
        view.stalled = ["a", "b", "c"]
        #expect(next() == .beginRestart(member: "a"))
        view.record.operation = .restart(member: "a")
        #expect(SafetyRules.all.allow(.restart(member: "a", view: view)))
        #expect(!SafetyRules.all.allow(.restart(member: "b", view: view)), "one at a time")
        view.reports["a"]?.isCurrent = true
        view.stalled = ["b", "c"]
        #expect(next() == nil, "it gets time to become healthy")
        view.stalled = ["a", "b", "c"]
        #expect(next() == .endRestart(member: "a"), "it cannot become healthy before the others have restarted")
    }

    /// A member that does not respond may be gone for good, and would block the others.
    @Test mutating func whoIsNotReachedGetsNoTurn() {
        view.reports["c"]?.isCurrent = false
        view.statuses["c"] = nil
        #expect(next() == nil)
        view.statuses["c"] = .of(3, leader: 0)
        #expect(next() == .beginRestart(member: "c"), "the others have a quorum")
    }

    @Test mutating func whoIsNotDeclaredAnyMoreIsLetGoDuringItsTurn() {
        view.record.operation = .restart(member: "c")
        view.reports["c"]?.isCurrent = false
        view.statuses["c"] = nil
        #expect(next() == nil)
        spec.members = ["a", "b"]
        #expect(next() == .beginRemoval(member: "c"))
    }

    /// Otherwise there is a deadlock: joining needs all members healthy, and replacing the lost one waits for the join.
    @Test mutating func aJoiningThatHasNotBegunMakesWayForOneThatIsLost() {
        spec.members = ["a", "b", "c", "d", "e"]
        view.record.members["d"] = MemberRecord(incarnation: 4, state: .joining, machine: "machine-d")
        view.record.operation = .join(member: "d")
        view.reports["d"] = .of("d", .none)
        #expect(next() == .addLearner(member: "d"))
        view.statuses["c"] = nil
        view.reports["c"] = .of("c", .none)
        #expect(next() == .recordRemoval(member: "d"))
        view.record = LeaderStep.recordRemoval(member: "d").record(after: view.record, token: 1) ?? view.record
        #expect(next() == .beginRemoval(member: "c"))
    }

    @Test mutating func aVolumeThatHasMovedJoinsFromWhereItIs() {
        spec.members = ["a", "b", "c", "d"]
        view.record.members["d"] = MemberRecord(incarnation: 4, state: .joining, etcdID: 4, machine: "machine-x")
        view.record.operation = .join(member: "d")
        view.reports["d"] = .of("d", .none)
        view.listed?.append(
            EtcdMember(id: 4, name: "", peerURLs: ["https://d.example:2380"], clientURLs: [], isLearner: true)
        )
        #expect(next() == .beginRemoval(member: "d"))
        view.reports["d"]?.incarnation = 4
        #expect(next() == nil, "it moved after it was prepared")
    }

    /// It would be added but never prepared, and block everything else.
    @Test mutating func whoseVolumeHoldsUnknownDataDoesNotJoin() {
        spec.members = ["a", "b", "c", "d"]
        view.reports["d"] = .of("d", .foreign)
        #expect(next() == nil)
        view.reports["d"] = .of("d", .stale)
        #expect(next() == .beginJoin(member: "d", machine: "machine-d"))
    }

    @Test func whoeverIsRecordedHasAPeerURLDeclaredOrNot() {
        #expect(spec.peerURLs(of: ["a", "z"]) == ["a": "https://a.example:2380", "z": "https://z.example:2380"])
        #expect(
            EtcdSpec(clusterName: "c", etcdCluster: "main", members: [], peerURLs: ["a": "u"]).peerURLs(of: ["a", "z"])
                == ["a": "u"]
        )
    }

    @Test mutating func anElectionIsNoStall() {
        var watch = StallWatch()
        view.statuses["c"]?.leader = 0
        for second in 0..<59 { #expect(watch.look(view, at: .seconds(second)).isEmpty) }
        #expect(watch.look(view, at: .seconds(60)) == ["c"])
        view.statuses["c"]?.leader = 1
        #expect(watch.look(view, at: .seconds(61)).isEmpty)
        // A machine that was paused itself has observed nothing.
        view.statuses["c"]?.leader = 0
        _ = watch.look(view, at: .seconds(62))
        #expect(watch.look(view, at: .seconds(600)).isEmpty)
    }

    @Test(arguments: [true, false]) func aMemberKeepsItsTurnWhileItsSettingsAreOnTrial(isOnTrial: Bool) {
        var view = MembershipView.threeMembers("3.5.30").during(.restart(member: "b"))
        view.reports["b"]?.isOnTrial = isOnTrial
        let step = LeaderStep.next(view, spec: AgentScene.spec("3.5.30", ["a", "b", "c"]), command: nil, token: 1)
        #expect(step == (isOnTrial ? nil : .endRestart(member: "b")))
    }
}
