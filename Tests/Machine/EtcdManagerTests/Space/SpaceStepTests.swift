// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// Which member is defragmented, and when none is.
@Suite struct SpaceStepTests {
    private var view = MembershipView.threeMembers("3.5.30")

    /// Sets the size of the members' databases and the part in use, in MiB.
    private mutating func fill(_ names: String..., size: Int64 = 300, used: Int64 = 100) {
        for name in names {
            view.statuses[name]?.databaseSize = size << 20
            view.statuses[name]?.databaseSizeInUse = used << 20
        }
    }

    private func next(isFull: Bool = false, resting: Set<String> = []) -> SpaceStep? {
        SpaceStep.next(view, isFull: isFull, mayPause: { !resting.contains($0) })
    }

    @Test mutating func followersComeFirstAndTheLeaderLetsAnotherLead() {
        fill("a", "b", "c")
        #expect(next() == .defragment(member: "b"))
        #expect(next(resting: ["b"]) == .defragment(member: "c"))
        #expect(next(resting: ["b", "c"]) == .handOver(leader: "a", to: "b"))
        for name in ["a", "b", "c"] { view.statuses[name]?.leader = 2 }
        #expect(next(resting: ["b", "c"]) == .defragment(member: "a"))
        #expect(next(resting: ["a", "b", "c"]) == nil)
    }

    @Test mutating func onlyWhatPaysIsDone() {
        #expect(next() == nil && next(isFull: true) == nil)
        fill("b", size: 300, used: 160)
        #expect(next() == nil)
        #expect(next(isFull: true) == .defragment(member: "b"))
        fill("b", size: 90, used: 1)
        #expect(next() == nil)
        fill("b", size: 300, used: 280)
        #expect(next(isFull: true) == nil)
    }

    @Test mutating func nobodyPausesWhileAnotherIsAway() {
        fill("a", "b", "c")
        var away = self
        away.view.statuses["c"]?.leader = 0
        #expect(away.next() == nil && away.next(isFull: true) == nil)
        var busy = self
        busy.view.record.operation = .restart(member: "c")
        #expect(busy.next() == nil)
        // Defragmentation writes a copy next to the database.
        view.reports["b"]?.trouble = AgentFailure(code: "etcd-volume-low", message: "")
        #expect(next() == .defragment(member: "c"))
    }

    /// It may still respond, but restarting a second member would break the quorum.
    @Test mutating func whoPausesServesNobody() {
        view.paused = "b"
        #expect(view.healthyVoters == ["a", "c"])
        view.record.operation = .restart(member: "c")
        #expect(!SafetyRules.all.allow(.restart(member: "c", view: view)))
    }

    @Test func aMemberPausesRarelyAndWhatIsReadIsNotForgotten() {
        let history = SpaceHistory()
        history.paused("a", at: .zero)
        #expect(
            !history.mayPause("a", isFull: false, at: .seconds(3599)) && history.mayPause("b", isFull: false, at: .zero)
        )
        #expect(history.mayPause("a", isFull: true, at: .seconds(60)))
        #expect(history.revision(after: 7, at: .zero) == nil)
        #expect(history.revision(after: 9, at: .seconds(30)) == nil)
        #expect(history.revision(after: 9, at: .seconds(60)) == 7)
        #expect(history.revision(after: 12, at: .seconds(90)) == 9)
    }

    @Test mutating func whatACompactionFreesIsSought() {
        fill("b", size: 300, used: 280)
        #expect(SpaceStep.next(view, isFull: false, mayPause: { _ in true }, mayHideSpace: { $0 == "b" }) == nil)
        #expect(
            SpaceStep.next(view, isFull: true, mayPause: { _ in true }, mayHideSpace: { $0 == "b" })
                == .defragment(member: "b")
        )
    }

    @Test func spaceMayHideUntilAMemberHasPausedLongAfterACompaction() {
        let history = SpaceHistory()
        #expect(!history.mayHideSpace("a"))
        history.compacted(7, at: .seconds(100))
        #expect(history.mayHideSpace("a"))
        // The compaction may still have been running.
        history.paused("a", at: .seconds(100))
        #expect(history.mayHideSpace("a"))
        history.compacted(7, at: .seconds(160))
        history.paused("a", at: .seconds(160))
        #expect(!history.mayHideSpace("a"))
        history.compacted(9, at: .seconds(220))
        #expect(history.mayHideSpace("a"))
    }
}
