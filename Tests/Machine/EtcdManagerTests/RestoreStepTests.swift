// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// How a leader carries out a restore, and what an operator can still change.
@Suite struct RestoreStepTests {
    private static let spec = EtcdSpec(
        clusterName: "c",
        etcdCluster: "main",
        members: ["a", "b", "c"],
        peerURLs: [:],
        release: "3.5.21"
    )
    private static let first = OperatorCommand(id: "1", restore: "good", lost: [])

    private static func record() -> ClusterRecord { MembershipView.threeMembers("3.5.21").record }

    private static func next(
        _ record: ClusterRecord,
        _ command: OperatorCommand?,
        stopped: [String: String] = [:]
    ) -> LeaderStep? {
        var view = MembershipView(record: record)
        for name in spec.members {
            var report = MemberReport.of(name, .good, incarnation: 1, isRunning: stopped[name] == nil)
            report.stoppedFor = stopped[name]
            view.reports[name] = report
        }
        return LeaderStep.next(view, spec: spec, command: command, token: 1)
    }

    /// Returns the record after the next step.
    private static func after(
        _ record: ClusterRecord,
        _ command: OperatorCommand?,
        stopped: [String: String] = [:]
    ) throws -> ClusterRecord {
        let step = try #require(next(record, command, stopped: stopped))
        return try #require(step.record(after: record, token: 1))
    }

    @Test func anAbandonedCommandIsNotCarriedOutAgain() throws {
        var (restore, abandon) = (Self.first, OperatorCommand(id: "2", restore: nil))
        (restore.number, abandon.number) = (1, 2)
        let record = try Self.after(Self.after(Self.record(), restore), abandon)
        #expect(record.operation == nil && Self.next(record, restore) != .beginRestore(restore))
    }

    @Test func aCommandForEarlierDataIsNotCarriedOutAgain() {
        var record = Self.record()
        var command = Self.first
        command.epoch = record.epoch
        #expect(Self.next(record, command) == .beginRestore(command))
        record.epoch += 1
        #expect(Self.next(record, command) != .beginRestore(command))
    }

    /// One machine is gone and will never stop, but the first command does not say so.
    @Test func whoWasForgottenCanBeStatedLostLater() throws {
        var record = try Self.after(Self.record(), Self.first)
        #expect(Self.next(record, Self.first, stopped: ["a": "1", "b": "1"]) == nil, "it waits for c")
        let second = OperatorCommand(id: "2", restore: "good", lost: ["c"])
        record = try Self.after(record, second, stopped: ["a": "1", "b": "1"])
        #expect(Self.next(record, second, stopped: ["a": "1", "b": "1"]) == nil, "they must stop anew")
        record = try Self.after(record, second, stopped: ["a": "2", "b": "2"])
        #expect(record.members == ["a": MemberRecord(incarnation: 2, state: .founding)])
        #expect(record.epoch == 2)
    }

    /// The backup cannot be restored, so another one is chosen; the last healthy epoch stays known.
    @Test func anotherBackupCanBeChosenWhileNobodyServes() throws {
        let all = { (command: String) in Dictionary(uniqueKeysWithValues: Self.spec.members.map { ($0, command) }) }
        var record = try Self.after(Self.record(), Self.first)
        record = try Self.after(record, Self.first, stopped: all("1"))
        #expect(record.members["a"]?.state == .founding)
        let second = OperatorCommand(id: "2", restore: "better", lost: ["a"])
        record = try Self.after(record, second, stopped: all("1"))
        record = try Self.after(record, second, stopped: all("2"))
        #expect(record.members == ["b": MemberRecord(incarnation: 3, state: .founding)], "a is the last resort")
        #expect(record.epoch == 3)
        guard case .restore(let restore)? = record.operation else { return #expect(Bool(false)) }
        #expect(restore.backup == "better" && restore.served == 1)
    }

    @Test func whatServesIsNotGivenUpForALaterCommand() throws {
        var record = try Self.after(Self.record(), Self.first)
        record = try Self.after(record, Self.first, stopped: ["a": "1", "b": "1", "c": "1"])
        record.members["a"]?.state = .voter
        let second = OperatorCommand(id: "2", restore: "better", lost: [])
        guard case .endRestore? = Self.next(record, second) else { return #expect(Bool(false), "it ends first") }
    }

    @Test func aRestoreIsGivenUpOnlyBeforeAnybodyBeginsAnew() throws {
        let command = OperatorCommand(id: "2", restore: nil)
        let stopping = try Self.after(Self.record(), Self.first)
        let given = try Self.after(stopping, command)
        #expect(given.operation == nil && given.members == Self.record().members && given.lastCommand == "2")
        #expect(Self.next(given, command) == nil, "once")
        let begun = try Self.after(stopping, Self.first, stopped: ["a": "1", "b": "1", "c": "1"])
        #expect(try Self.after(begun, command).operation == begun.operation)
        // If no restore is under way, nothing else is abandoned.
        var joining = Self.record()
        joining.operation = .join(member: "d")
        #expect(try Self.after(joining, command).operation == .join(member: "d"))
    }

    /// Nothing changes, and the command is not started again, whatever happens in between.
    @Test func aRefusedRestoreChangesNothing() throws {
        let reason = AgentFailure(code: "backup-differs", message: "it differs")
        for before in [nil, Operation.restore(Operation.Restore(command: "0", backup: "other", lost: [], served: 1))] {
            var record = Self.record()
            record.operation = before
            var refused = try #require(LeaderStep.refuseRestore(Self.first, reason).record(after: record, token: 1))
            #expect(refused.operation == before && refused.members == record.members && refused.epoch == record.epoch)
            #expect(refused.refusal == RestoreRefusal(command: "1", backup: "good", reason: reason))
            #expect(Self.next(refused, Self.first) == nil)
            refused.lastCommand = "0"
            #expect(Self.next(refused, Self.first) == nil)
            let second = OperatorCommand(id: "2", restore: "better", lost: [])
            #expect(try Self.after(refused, second).refusal == nil)
        }
    }

    /// The record was rebuilt after a loss: it only describes the restore, which starts once its backup is known to be
    /// good.
    @Test func aRebuiltRecordWaitsForABackupThatIsGood() throws {
        var record = Self.record()
        for name in Self.spec.members { record.members[name]?.etcdID = nil }
        let untried = Operation.Restore(command: "1", backup: "good", lost: ["c"], served: 1, isTried: false)
        record.operation = .restore(untried)
        let command = OperatorCommand(id: "1", restore: "good", lost: ["c"])
        #expect(record.isRebuilt && Self.next(record, nil) == .beginRestore(command))
        #expect(
            try Self.after(record, nil).operation
                == .restore(Operation.Restore(command: "1", backup: "good", lost: ["c"], served: 1))
        )
        let reason = AgentFailure(code: "backup-differs", message: "it differs")
        let other = OperatorCommand(id: "2", restore: "worse", lost: [])
        for command in [command, other] {
            record = try #require(LeaderStep.refuseRestore(command, reason).record(after: record, token: 1))
            #expect(record.operation != nil && Self.next(record, command) == nil)
        }
        #expect(
            try Self.after(record, OperatorCommand(id: "3", restore: nil)).operation != nil,
            "there is nothing to go back to"
        )
    }

    /// Its machine may not report, and serve all the same: two clusters would take writes.
    @Test func aMemberThatServesIsNotLost() {
        var view = MembershipView.threeMembers("3.5.30")
        let restore = Operation.Restore(command: "1", backup: "b", lost: ["b", "c"])
        view.record.operation = .restore(restore)
        view.reports["a"]?.stoppedFor = "1"
        let objection = SafetyRules.all.objection(to: .startFromBackup(restore, view: view))
        #expect(objection?.contains("b, c were declared lost, but still serve") == true)
        view.statuses = [:]
        #expect(SafetyRules.all.allow(.startFromBackup(restore, view: view)))
    }
}
