// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import FoundationEssentials
import Monitoring
import NodeBuilders
import Testing

@testable import Nodeup

extension AgentStatus {
    static func run(_ phase: AgentPhase, _ failure: AgentFailure? = nil, after seconds: Double = 0) -> Self {
        let start = Fixture.now + seconds
        return Self(
            agent: "nodeup",
            instance: "nodes-1",
            instanceGroup: "nodes",
            phase: phase,
            failure: failure,
            started: start,
            updated: start + 2
        )
    }
}

/// What follows from nodeup's reports for a Node's conditions and a machine's metrics.
struct MachineHealthTests {
    private var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
    private var health = MachineHealth()
    private let broken = AgentFailure(code: "unit-failed", message: "a", hint: "look")
    private var conditions: [NodeCondition] { NodeCondition.all(for: health, of: inputs, at: Fixture.now) }
    private var raised: [String] { conditions.filter(\.isTrue).map(\.type) }
    private var metrics: String { health.samples(of: inputs, at: Fixture.now).text }

    @Test mutating func aFailureLastsUntilARunHasConverged() {
        health.note(.run(.failed, broken), at: Fixture.now)
        let first = conditions
        #expect(raised == ["NodeupFailed"] && metrics.contains(#"last_run_success{machine="nodes-1"} 0"#))
        for phase in [AgentPhase.acquiring, .converging, .failed] {
            health.note(.run(phase, broken, after: 100), at: Fixture.now + 100)
            #expect(conditions == first)
        }
        health.note(.run(.converged), at: Fixture.now + 200)
        #expect(raised.isEmpty && metrics.contains(#"last_run_duration_seconds{machine="nodes-1"} 2"#))
    }

    @Test mutating func aTaskThatIsRetriedForLongIsAFailure() {
        var status = AgentStatus.run(.converging, broken)
        // A report keeps the error of a task that has succeeded since.
        for seconds in [-200.0, -100] { health.note(status, at: Fixture.now + seconds) }
        status.activity = "package:a: waiting"
        health.note(status, at: Fixture.now)
        #expect(raised.isEmpty)
        health.note(status, at: Fixture.now + MachineHealth.patience)
        #expect(raised == ["NodeupFailed"])
    }

    @Test(arguments: [DisruptiveChange.code, TrialCode.waiting, "store-unreadable"])
    mutating func whatARunHasConvergedWithIsNoFailure(code: String) {
        for (index, phase) in [AgentPhase.converged, .acquiring, .acquiring].enumerated() {
            health.note(.run(phase, AgentFailure(code: code, message: "")), at: Fixture.now + Double(index * 100))
            #expect(raised == (code == DisruptiveChange.code ? ["DrainPending"] : []))
        }
        #expect(metrics.contains(#"kind="warning""#) == (code == "store-unreadable"))
    }

    @Test mutating func driftEndsWithTheRunThatRepairsIt() {
        health.note(.run(.converged), at: Fixture.now)
        health.lastCheck = DriftNote(tasks: 2, lastRun: Fixture.now)
        #expect(raised == ["MachineDrifted"])
        health.note(.run(.failed, broken, after: 5), at: Fixture.now)
        #expect(health.driftedTasks == 2)
        health.note(.run(.converged, after: 9), at: Fixture.now)
        #expect(raised.isEmpty)
    }

    @Test(arguments: [0.0, 90, 93, 200]) mutating func aRenewalIsOverdueAfterKubeletsLastMoment(percent: Double) {
        let start = Fixture.now - percent
        health.certificates = [CertificateAge(path: "/a", start: start, end: start + 100)]
        #expect(raised == (percent > 90 ? ["CertificateNotRenewed"] : []))
    }

    @Test mutating func noTextBreaksTheFileOrRevealsASecret() {
        inputs.secrets = ["a": Array("first line\r\nhunter-two\n".utf8)]
        let hint = "try \"hunter-two\"\r\nat https://u:hunter3@a/b or https://a/b?sig=hunter4\u{1B}"
        health.note(.run(.failed, AgentFailure(code: "a\"\\\nb", message: "hunter5", hint: hint)), at: Fixture.now)
        #expect(metrics.contains(#"code="a\"\\\nb"} 1"#) && !metrics.contains("hunter"))
        #expect(conditions[0].message.hasSuffix(#"; try "[redacted]" at [redacted] or [redacted]"#))
        #expect(!conditions[0].message.contains("hunter"))
    }
}
