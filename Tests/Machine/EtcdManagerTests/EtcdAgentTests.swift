// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// What a machine does for its member, pass by pass.
@Suite struct EtcdAgentTests {
    private func refusal(_ body: () async throws -> Void) async -> Failure? {
        do {
            try await body()
            return nil
        } catch {
            return error as? Failure
        }
    }

    @Test(arguments: [
        ("3.5.21", "3.5.21", "3.4.23", "older"), ("3.4.23", "3.4.23", "3.6.4", "skips 3.5"),
        // A single member may be ahead of the record.
        ("3.5.21", "3.4.23", "3.4.23", "older"), ("3.5.21", "3.4.23", "3.7.0", "skips 3.6"),
        // If the record does not say, the volume decides.
        ("3.5.21", nil, "3.4.23", "older"), ("3.4.23", nil, "3.6.4", "skips 3.5"),
        ("3.5.21", "3.5.21", "4.0.0", "skips"),
        ("3.6.16", "3.6.16", "3.7.3", "declare 3.7.4 or later"),
        // 3.6 cannot handle what early 3.5 patches left behind.
        ("3.5.25", "3.5.25", "3.6.4", "etcd 3.6.4 needs every member to run 3.5.26 or later first"),
        ("3.5.16", "3.5.30", "3.6.4", "there is still data from 3.5.16"), ("3.5.16", nil, "3.6.4", "data from 3.5.16"),
    ]) func aReleaseThatTheDataCannotBeGivenToIsRefused(
        data: String,
        cluster: String?,
        declared: String,
        reason: String
    ) async throws {
        for process in [MemberObservation.Process.running(isCurrent: false), .stopped] {
            let scene = try await AgentScene(data: data, cluster: cluster, process: process)
            for _ in 0..<3 {
                let failure = await refusal { try await scene.tick(declared) }
                #expect(failure?.code == "etcd-version-refused" && failure?.kind == .permanent)
                #expect(failure?.message.contains(reason) == true, "\(failure?.message ?? "")")
                #expect(failure?.hint?.contains("--backup") == (reason == "older"), "only going back needs a restore")
            }
            #expect(scene.acts.isEmpty && scene.isRunning == (process != .stopped))
            // Once the declaration is corrected, it continues.
            try await scene.tick(data)
            #expect(scene.isRunning && scene.acts.contains("start \(data)"))
        }
    }

    /// The upgrade can neither be undone nor skip ahead.
    @Test(arguments: [("3.4.23", "older"), ("3.6.4", "skips 3.5")])
    func whereHalfOfTheClusterIsUpgradedItIsToBeWhole(declared: String, reason: String) async throws {
        let scene = try await AgentScene(["a", "b", "c"], data: "3.5.21", cluster: "3.4.23", process: .stopped)
        let failure = await refusal { try await scene.tick(declared, ["a", "b", "c"]) }
        #expect(failure?.code == "etcd-version-refused" && failure?.message.contains(reason) == true)
        #expect(!scene.isRunning)
    }

    /// It was upgraded while the store was unavailable, so the record is behind.
    @Test func whoeverIsAloneGoesOnFromItsOwnData() async throws {
        let scene = try await AgentScene(data: "3.5.26", cluster: "3.4.23", process: .stopped)
        try await scene.tick("3.6.4")
        #expect(scene.isRunning)
    }

    @Test(arguments: [("3.4.23", "3.4.23"), ("3.4.23", "3.4.1"), ("3.4.23", "3.5.21"), ("3.5.26", "3.6.4")])
    func theSameMinorAndTheNextAreRunAndNotedFirst(data: String, declared: String) async throws {
        let scene = try await AgentScene(data: data, cluster: data, process: .stopped)
        try await scene.tick(declared)
        #expect(scene.acts.last == "start \(declared)" || scene.acts.contains("start \(declared)"))
        if data != declared { #expect(scene.acts.prefix(2) == ["note", "start \(declared)"]) }
        #expect(scene.note?.releases?.newest == declared && scene.note?.releases?.oldest == data)
    }

    /// Otherwise nobody could go back to the installed release, although the new one never ran.
    @Test(arguments: [true, false])
    func withoutAProgramTheVolumeIsNotGivenToARelease(hasStore: Bool) async throws {
        let scene = try await AgentScene(data: "3.4.23", cluster: "3.4.23", process: .stopped)
        scene.lackProgram()
        if !hasStore { scene.loseStore() }
        let failure = await refusal { try await scene.tick("3.5.21") }
        #expect(failure?.code == "etcd-version-differs")
        #expect(scene.acts.isEmpty && scene.note?.releases == ReleaseRange("3.4.23"))
    }

    @Test func aReleaseIsRefusedFromTheVolumeAloneToo() async throws {
        for (data, declared, isRun) in [
            ("3.5.26", "3.4.23", false), ("3.5.26", "3.5.22", true), ("3.5.26", "3.6.4", true),
            ("3.5.26", "3.7.0", false), ("3.5.21", "3.6.4", false),
        ] {
            let scene = try await AgentScene(data: data, cluster: data, process: .stopped)
            scene.loseStore()
            let failure = await refusal { try await scene.tick(declared) }
            #expect(scene.isRunning == isRun && (failure == nil) == isRun, "\(declared)")
        }
    }

    /// This is how to go back: a backup may be older than the data it replaces.
    @Test func aRestoreForgetsTheReleaseOfBefore() throws {
        var record = ClusterRecord(clusterName: "c", etcdCluster: "main", id: "1", founder: "a")
        record.release = "3.5.21"
        let restore = Operation.Restore(command: "1", backup: "b", lost: [])
        let begun = LeaderStep.startFromBackup(restore, founder: "a").record(after: record, token: 1)
        #expect(begun?.release == nil && begun?.epoch == 2)
    }

    /// Once it stops for a restore, even a single member has to ask the store before it starts: another one may be the
    /// founder by then.
    @Test func whoStopsForARestoreIsNotAloneAnyMore() async throws {
        let scene = try await AgentScene(data: "3.4.23", cluster: "3.4.23", process: .running(isCurrent: true))
        #expect(scene.note?.alone == true)
        let restore = Operation.Restore(command: "1", backup: "b", lost: [])
        try await scene.change { $0.operation = .restore(restore) }
        _ = await refusal { try await scene.tick("3.4.23") }
        #expect(scene.note?.alone == false && !scene.isRunning)
        #expect(scene.acts == ["note", "stop"], "the note comes first, in case of a crash in between")
        #expect(try await scene.registers.read(.report(of: "a"))?.value.stoppedFor == "1")
        scene.loseStore()
        let failure = await refusal { try await scene.tick("3.4.23") }
        #expect(failure?.code == "start-unrecorded-only-alone" && !scene.isRunning)
    }

    /// The recorded voter was upgraded, and the joining member may already be a voter if the answer was lost.
    @Test func whoeverIsJoinedIsNotAloneAnyMore() async throws {
        let scene = try await AgentScene(data: "3.5.21", cluster: "3.4.23", process: .stopped)
        try await scene.change { record in
            record.members["b"] = MemberRecord(incarnation: 2, state: .joining, etcdID: 2)
            record.operation = .join(member: "b")
        }
        let failure = await refusal { try await scene.tick("3.6.4", ["a", "b"]) }
        #expect(failure?.code == "etcd-version-refused" && failure?.message.contains("skips 3.5") == true)
        #expect(!scene.isRunning)
    }

    @Test func aLostMajorityIsNamedWithTheRemedy() async throws {
        let scene = try await AgentScene(["a", "b", "c"], data: nil, cluster: "3.5.21", process: .stopped)
        scene.loseData()
        let spec = ["a", "b", "c"]
        #expect(await refusal { try await scene.tick("3.5.21", spec) } == nil, "one out of three is replaced")
        try await scene.report(.lost, of: "b")
        let failure = await refusal { try await scene.tick("3.5.21", spec) }
        #expect(failure?.code == "etcd-data-missing" && failure?.message.contains("2 of 3 members") == true)
        #expect(failure?.hint?.contains("--lost a,b") == true)
    }

    /// The join cannot end without a quorum, so nobody else would ever tell.
    @Test func aMajorityLostDuringAJoinIsNamedAsWell() async throws {
        let scene = try await AgentScene(["a", "b", "c"], data: nil, cluster: "3.5.21", process: .stopped)
        scene.loseData()
        try await scene.change { record in
            record.members["c"] = MemberRecord(incarnation: 4, state: .joining, etcdID: 4)
            record.operation = .join(member: "c")
        }
        let failure = await refusal { try await scene.tick("3.5.21", ["a", "b", "c"]) }
        #expect(failure?.code == "etcd-data-missing" && failure?.hint?.contains("--lost a") == true)
    }

    /// An older volume of the same member must neither start etcd nor report on the member.
    @Test func aVolumeThatWasReplacedStaysOut() async throws {
        let scene = try await AgentScene(
            ["a", "b", "c"],
            data: "3.5.21",
            cluster: "3.5.21",
            process: .running(isCurrent: true)
        )
        try await scene.report(.good, of: "a")
        let before = try await scene.registers.read(.report(of: "a"))
        try await scene.change { $0.members["a"]?.incarnation = 4 }
        let failure = await refusal { try await scene.tick("3.5.21", ["a", "b", "c"]) }
        #expect(failure?.code == "etcd-volume-replaced" && failure?.hint != nil)
        #expect(try await scene.registers.read(.report(of: "a")) == before)
        #expect(!scene.isRunning)
    }

    @Test func onlyTheChosenMachineMakesItselfReadyToJoin() async throws {
        let scene = try await AgentScene(["a", "b", "c"], data: "3.5.21", cluster: "3.5.21", process: .stopped)
        try await scene.change { record in
            record.members["a"] = MemberRecord(incarnation: 4, state: .joining, etcdID: 4, machine: "another")
            record.operation = .join(member: "a")
        }
        try await scene.tick("3.5.21", ["a", "b", "c"])
        #expect(scene.acts.isEmpty)
        try await scene.change { $0.members["a"]?.machine = "m" }
        try await scene.tick("3.5.21", ["a", "b", "c"])
        #expect(scene.acts.first == "set aside replaced" && scene.isRunning)
    }

    @Test func damagedDataPushesOutNoDataThatHasServed() async throws {
        let scene = try await AgentScene(["a", "b", "c"], data: "3.5.21", cluster: "3.5.21", process: .stopped)
        var note = try #require(scene.note)
        note.damage = "walpb: crc mismatch"
        scene.write(note)
        try await scene.change { record in
            record.members["a"] = MemberRecord(incarnation: 4, state: .joining, etcdID: 4, machine: "m")
            record.operation = .join(member: "a")
        }
        try await scene.tick("3.5.21", ["a", "b", "c"])
        #expect(scene.acts.filter { $0.hasPrefix("set aside") } == ["set aside damaged"])
    }

    /// It was written by another release of this program, or by hand.
    @Test func aReportThatCannotBeUnderstoodIsWrittenAnew() async throws {
        let scene = try await AgentScene(data: "3.5.21", cluster: "3.5.21", process: .stopped)
        for member in ["a", "b"] { try await scene.damageReport(of: member) }
        try await scene.tick("3.5.21", ["a", "b"])
        #expect(scene.isRunning)
        #expect(try await scene.registers.read(.report(of: "a"))?.value.data == .good)
    }

    /// The unit is active between two crashes, so systemd considers it running.
    @Test func anEtcdThatEndsOnAFullVolumeIsNotSaidToServe() async throws {
        let scene = try await AgentScene(data: "3.5.21", cluster: "3.5.21", process: .running(isCurrent: true))
        scene.leave(0)
        for isStarted in [true, false] {
            if !isStarted {
                scene.stopEtcd()
                scene.failToStart()
            }
            let failure = await refusal { try await scene.tick("3.5.21") }
            #expect(failure?.code == "etcd-volume-full" && failure?.kind == .permanent)
            #expect(failure?.hint?.contains("make the volume larger") == true)
            let report = try #require(try await scene.registers.read(.report(of: "a"))?.value)
            #expect(report.isSilent && report.trouble?.code == "etcd-volume-full")
        }
        scene.leave(1000)
        #expect(await refusal { try await scene.tick("3.5.21") }?.code == "etcd-not-running", "not the earlier problem")
    }

    /// Machines that wait for an operator still report that they exist, so that the operator knows what to stop.
    @Test func whereTheRecordIsLostMachinesStillReport() async throws {
        let scene = try await AgentScene(data: "3.5.21", cluster: "3.5.21", process: .running(isCurrent: true))
        try await scene.loseRecord()
        _ = await refusal { try await scene.tick("3.5.21") }
        #expect(try await scene.registers.read(.report(of: "a"))?.value.machine == "m")
    }
}
