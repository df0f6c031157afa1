// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeBuilders
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

/// What a machine makes of its programs' answers.
@Suite struct SettingsCheckTests {
    private let former = Fixture.inputs("nodes-1", "10.0.0.20")
    private let node: FakeNode = {
        var machine = FakeMachine()
        machine.put("", at: "/run/kopslite/lock")
        machine.put("", at: "/var/lib/kopslite/converged")
        return FakeNode(machine)
    }()

    private func with(_ flag: String, _ value: String = "1") -> NodeInputs {
        var inputs = former
        inputs.config.flags["kubelet", default: [:]][flag] = value
        return inputs
    }

    private var kubelet: SettingsCheck {
        SettingsCheck(node: node) { $0.arguments.contains("--misspelt=1") ? "unknown flag: --misspelt" : nil }
    }

    private var broken: SettingsCheck {
        SettingsCheck(node: node) { _ in throw Failure(.transient, code: "sandbox-failed", "no runtime") }
    }

    @Test func aRefusalHasTheProgramsWordsAndTheOverride() async throws {
        let refusal = try #require(try await kubelet.run(with("misspelt"), after: former).refusal)
        #expect(refusal.code == TrialCode.refusal && refusal.message.contains("kubelet says: unknown flag: --misspelt"))
        #expect(refusal.hint?.contains("--skip-preflight") == true)
        #expect(try await kubelet.run(with("max-pods"), after: former).refusal == nil)
        var marked = with("misspelt")
        marked.skipsPreflight = true
        #expect(try await kubelet.run(marked, after: former).refusal == nil)
    }

    @Test func itCountsOnlyIfThePresentSettingsPass() async throws {
        let outcome = try await SettingsCheck(node: node) { _ in "invalid" }.run(with("v"), after: former)
        #expect(outcome.refusal == nil && outcome.unasked["kubelet"] != nil)
    }

    @Test func aProgramThatCannotBeAskedIsTriedAndHasNotPassed() async throws {
        let outcome = try await broken.run(with("misspelt"), after: former)
        #expect(outcome.refusal == nil && outcome.unasked["kubelet"]?.contains("no runtime") == true)
        #expect(try await kubelet.run(with("misspelt"), after: former).refusal != nil)
    }

    @Test(arguments: [false, true]) func aRefusalHoldsAtABootWithoutARuntime(isAttended: Bool) async throws {
        _ = try await kubelet.run(with("misspelt"), after: former)
        try await node.remove("/run/kopslite")
        var check = broken
        check.forgets = isAttended
        #expect(try await check.run(with("misspelt"), after: former).refusal != nil)
    }

    @Test func theReportSaysWhoHasAnsweredAboutTheEndOfAnUpgrade() async throws {
        let emulating = with("emulated-version")
        var status = AgentStatus(
            agent: "nodeup",
            instance: "a",
            instanceGroup: "a",
            phase: .converged,
            started: Date(),
            updated: Date()
        )
        status.finishRefusals = ["kubelet": "locked"]
        status.note(try await broken.run(emulating, after: emulating), of: 2)
        #expect(status.unaskedPrograms?["kubelet"] != nil && status.finishAcceptances == nil)
        #expect(status.finishRefusals == ["kubelet": "locked"])
        status.note(try await kubelet.run(emulating, after: emulating), of: 3)
        #expect(status.unaskedPrograms == nil && status.finishAcceptances == ["kubelet"])
        #expect(status.finishRefusals == nil)
    }

    @Test func nobodyIsAskedTwiceOrWithoutAChange() async throws {
        let unasked = SettingsCheck(node: node) { _ in
            Issue.record("it has been asked")
            return nil
        }
        #expect(try await unasked.run(former, after: former).refusal == nil)
        _ = try await kubelet.run(with("misspelt"), after: former)
        #expect(try await unasked.run(with("misspelt"), after: former).refusal != nil)
    }

    @Test func aProgramSeesTheNewFilesThatItNames() throws {
        var inputs = with("config-dir", "/etc/kubelet.d")
        inputs.config.files = ["/etc/kubelet.d/1.conf", "/etc/other"].map {
            NodeFile(path: $0, mode: 0o644, contents: Data("new".utf8))
        }
        let start = try #require(try ProgramStart.all(for: inputs).first)
        #expect(start.files["/etc/kubelet.d/1.conf"] == Array("new".utf8) && start.files["/etc/other"] == nil)
        #expect(start.files[NodePaths.kubeletConfiguration] != nil)
    }

    private static let failed = #"E0104 16:07:02.737058    5090 run.go:72] "command failed" err="#

    @Test(arguments: [
        ("Error: unknown flag: --no-such-socket\nUsage:\n  --timeout", true),
        (#"Error: invalid argument "x" for "--event-ttl" flag: time: invalid duration "x""#, true),
        (failed + #""[enable-admission-plugins plugin \"Foo\" is unknown]""#, true),
        (failed + #""group version batch/v7 that has not been registered""#, true),
        (failed + #""cannot set feature gate A to false, feature is locked to true""#, true),
        (failed + #""failed to validate kubelet configuration, error: maxPods must not be negative""#, true),
        ("F0104 16:07:29.523717 5775 server.go:156] unknown flag: --x\ngoroutine 1 [running]:", true),
        (failed + #""failed to run Kubelet: invalid kernel flag: vm/overcommit_memory""#, false),
        (failed + #""invalid configuration: unable to read /a: open /a: no such file or directory""#, false),
        ("F0104 16:07:29.523717 5775 instance.go:232] Error creating leases: context deadline exceeded", false),
        ("mount: unknown filesystem type", false),
        ("", false),
    ])
    func onlyAnExitOverSettingsIsARefusal(output: String, isRefusal: Bool) {
        #expect((Refusal.words(in: output, code: 1) != nil) == isRefusal)
        #expect(Refusal.words(in: output, code: 137) == nil)
    }
}
