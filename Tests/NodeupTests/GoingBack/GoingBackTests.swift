// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import NodeTasks
@testable import Nodeup

@Suite("a machine that goes back is as it was") struct GoingBackTests {
    private let good = UsedMachine.inputs

    private func changed(_ rows: String...) throws -> NodeInputs {
        var inputs = good
        for row in rows {
            let change = try #require(GoingBackExamples.all[row], "the row \(row) needs an example")
            change(&inputs)
        }
        return inputs
    }

    /// The law. Tries a sample of the writes after which either run may be killed, or all of them in the soak.
    @Test(arguments: Aspect.all.filter(\.goesBack).map(\.key)) func everyRowGoesBack(row: String) async throws {
        let bad = try changed(row)
        try #require(Aspect.all.first { $0.key == row }?.differs(from: good.config, to: bad.config) == true)
        let back = bad.goingBack(to: good.config, secrets: good.secrets)
        let sound = try await UsedMachine()
        let (before, expected) = (await sound.node.machine, await sound.state())
        func check(_ machine: UsedMachine, _ label: Comment) async throws {
            let report = try await machine.apply(back)
            #expect(!report.failed, "\(label): \(report.text)")
            #expect(await machine.state().symmetricDifference(expected).sorted() == [], label)
            #expect(try await machine.warning() == nil, label)
        }

        try await sound.converge(bad)
        let (applied, there) = (await sound.node.machine, await sound.node.effects.count)
        try await check(sound, "without a kill")
        let total = await sound.node.effects.count
        try await check(sound, "in the run after")

        var random = Seeded(Seeded.seeds(1)[0])
        let sampleSize = ["sysctls", "files", "tasks"].contains(row) ? 6 : 1
        for write in (1...total).shuffled(using: &random).prefix(Seeded.isThorough ? total : sampleSize) {
            let isForward = write <= there
            let machine = UsedMachine(isForward ? before : applied)
            await machine.kill(afterWrite: isForward ? write : write - there, applying: isForward ? bad : back)
            try await check(machine, "killed after write \(write), of which \(there) apply it, \(random)")
        }
    }

    @Test func whatHasChangedSeveralTimesGetsItsOriginalWhenItIsRemoved() async throws {
        let machine = try await UsedMachine()
        var inputs = try changed("sysctls", "files")
        try await machine.converge(inputs)
        inputs.config.sysctls[UsedMachine.ports] = "2000 3000"
        inputs.config.files?[0] = GoingBackExamples.file(UsedMachine.file.string, "again")
        try await machine.converge(inputs)
        (inputs.config.sysctls, inputs.config.files) = ([:], nil)
        try await machine.converge(inputs)

        let after = await machine.node.machine
        #expect(after.sysctls[UsedMachine.ports] == "32768\t60999" && after.sysctls["vm.min_free_kbytes"] == "1")
        #expect(after.text(at: UsedMachine.file) == "original" && after.files["/etc/declared"] == nil)
        #expect(try await UndoRecord.read(on: machine.node) == UndoRecord())
    }

    @Test func sysctlsComeFirstAndNothingWaitsForATaskThatFails() async throws {
        let machine = try await UsedMachine()
        let expected = await machine.state()
        try await machine.converge(changed("sysctls", "files", "tasks"))
        await machine.node.forgetEffects()
        var back = good
        // There is a directory in its place.
        back.config.files?.append(GoingBackExamples.file("/var/empty"))
        await machine.node.change { $0.putDirectory("/var/empty") }

        #expect(try await machine.apply(back).rootFailures.map(\.id) == ["file:/var/empty"])
        #expect(await machine.state().symmetricDifference(expected).sorted() == [])
        let effects = await machine.node.effects
        let early = effects.prefix { !$0.contains("nodeup-status.json") }
        for key in [UsedMachine.ports, "vm.min_free_kbytes", "net.ipv4.ip_forward"] {
            #expect(early.contains("setSysctl \(key)"), "\(key)")
        }
        // A hook may need a file of the spec to stop.
        let stop = try #require(effects.firstIndex(of: "changeUnit hook.service stop"))
        #expect(effects[stop...].contains("remove /etc/new/file"))
    }

    @Test(arguments: [UsedMachine.file.string, "/etc/new/file", "/etc/systemd/system/kubelet.service.d/a.conf"])
    func aFileThatSomebodyElseHasChangedStaysAndIsNamed(path: String) async throws {
        let machine = try await UsedMachine()
        try await machine.converge(changed("files", "drop-ins"))
        await machine.node.change { $0.put("mended by hand", at: FilePath(path)) }
        for _ in 1...2 {
            try await machine.converge(good)
            #expect(try await machine.warning()?.contains("\(path) stays, since somebody else has changed it") == true)
        }
        try await machine.apply(good, at: Fixture.now + 86_400)
        #expect(try await machine.warning() == nil)
        #expect(await machine.node.machine.text(at: FilePath(path)) == "mended by hand")
    }

    @Test func suchAFileAlsoStaysWhileTheMachineWaitsForItsTurnToGoBack() async throws {
        let machine = try await UsedMachine()
        let bad = try changed("files")
        try await machine.converge(bad)
        await machine.node.change { $0.put("by hand", at: UsedMachine.file) }
        #expect(try await !machine.apply(bad, awaiting: good).failed)
        try await machine.converge(good)
        #expect(await machine.node.machine.text(at: UsedMachine.file) == "by hand")
        #expect(try await machine.warning()?.contains("\(UsedMachine.file) stays") == true)
    }

    @Test func theWarningEndsWhenSomebodyHasRestoredTheFile() async throws {
        let machine = try await UsedMachine()
        try await machine.converge(changed("files"))
        for (contents, isNamed) in [("by hand", true), ("original", false)] {
            await machine.node.change { $0.put(contents, at: UsedMachine.file) }
            try await machine.converge(good)
            #expect(try await (machine.warning()?.contains("which had mode 0640") == true) == isNamed)
        }
    }

    @Test func aSysctlThatTheKernelDoesNotTakeBackFailsNoRun() async throws {
        let machine = try await UsedMachine()
        var bad = good
        bad.config.sysctls["vm.swappiness"] = "1"
        try await machine.converge(bad)
        await machine.node.fail("setSysctl", with: [Failure(.permanent, code: "invalid-argument", "refused")])
        try await machine.converge(good)
        #expect(try await machine.warning()?.contains("vm.swappiness keeps its value until the next boot") == true)
    }

    /// 0.5.0 has the same ownership record, and no entries for these.
    @Test(arguments: [true, false]) func whatWasNotRecordedIsNotGuessed(changesFirst: Bool) async throws {
        let machine = try await UsedMachine()
        let old = try changed("sysctls", "files")
        try await machine.converge(old)
        for path in [UndoRecord.path, UndoRecord.copies] { try await machine.node.remove(path) }
        if changesFirst {
            let expected = await machine.state()
            var later = old
            later.config.sysctls[UsedMachine.ports] = "2000 3000"
            later.config.files?[0] = GoingBackExamples.file(UsedMachine.file.string, "later")
            for inputs in [old, later, old] { try await machine.converge(inputs) }
            #expect(await machine.state() == expected)
            #expect(try await machine.warning() == nil)
        }

        try await machine.converge(good)
        let after = await machine.node.machine
        #expect(after.text(at: UsedMachine.file) == "changed" && after.text(at: "/etc/new/file") == "changed")
        #expect(after.sysctls[UsedMachine.ports] == "30000\t32767" && after.sysctls["net.ipv4.ip_forward"] == "1")
        let warning = try #require(await machine.warning())
        for name in [UsedMachine.file.string, "/etc/new/file", UsedMachine.ports] { #expect(warning.contains(name)) }
        #expect(warning.contains("is not known") && !warning.contains("ip_forward"))
    }
}
