// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeOS
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

/// The boots of an instance in a group with a warm pool.
@Suite struct WarmStartTests {
    let node = FakeNode()

    init() async { await node.change { $0.putDirectory("/var/lib/kopslite") } }

    /// What a run does, and the code that ends it; the last state stays.
    private func run(
        seeing states: [String?],
        refusal: Failure? = nil,
        times: Int = .max,
        fault: Failure? = nil
    ) async -> [String] {
        var (states, events, calls) = (states, [String](), 0)
        let start = WarmStart(
            node: node,
            clock: SimulatedClock(),
            targetState: { states.count > 1 ? states.removeFirst() : states[0] },
            completeAction: {
                calls += 1
                if let refusal, calls <= times { throw refusal }
                events.append("complete")
            }
        )
        do {
            try await start.awaitService {
                if let fault { throw fault }
                events.append("prepare")
            }
            events.append("join")
            try await start.noteConverged()
        } catch {
            events.append((error as? Failure)?.code ?? "\(error)")
        }
        return events
    }

    @Test func aWarmedInstanceOnlyJoinsAtTheBootThatPutsItIntoService() async {
        for state in ["Warmed:Stopped", "Warmed:Running"] {
            #expect(await run(seeing: [state]) == ["prepare", "complete", "not-in-service"])
        }
        #expect(await run(seeing: ["InService"]) == ["join", "complete"])
    }

    @Test func anInstanceMayGoIntoServiceWithoutBeingStopped() async {
        let events = await run(seeing: [nil, "Warmed:Stopped", "Warmed:Stopped", "InService"])
        #expect(events == ["prepare", "complete", "join", "complete"])
    }

    @Test func anUnknownStateIsNotTakenForService() async {
        #expect(await run(seeing: [nil]) == ["not-in-service"])
    }

    @Test func aNodeThatHasServedAsksNoMore() async {
        _ = await run(seeing: ["InService"])
        #expect(await run(seeing: [nil]) == ["join"])
    }

    @Test func anUnpreparedInstanceDoesNotPassTheHook() async {
        let fault = Failure(.transient, code: "download-failed", "no")
        #expect(await run(seeing: ["Warmed:Stopped"], fault: fault) == ["download-failed"])
    }

    @Test func aGroupWithoutAHookRefusesInVain() async {
        #expect(await run(seeing: ["InService"], refusal: Failure(.permanent, code: "aws-denied", "no")) == ["join"])
    }

    private static let early = Failure(.permanent, code: "aws-refused", "No active Lifecycle Action found")

    @Test func aHookThatBeginsLateIsStillPassed() async {
        let warming = await run(seeing: ["Warmed:Stopped"], refusal: Self.early, times: 3)
        #expect(warming == ["prepare", "complete", "not-in-service"])
        #expect(await run(seeing: ["InService"], refusal: Self.early, times: 3) == ["join", "complete"])
    }

    @Test func aHookThatNeverWaitsIsGivenUp() async {
        #expect(await run(seeing: ["InService"], refusal: Self.early) == ["join"])
    }

    @Test func theHookOfServiceIsNotPassedByAnInstanceThatIsOnlyPrepared() async {
        #expect(await run(seeing: ["Warmed:Stopped", "InService"]) == ["prepare", "join", "complete"])
    }

    @Test func theNextRunCompletesWhatAWSDidNotAnswer() async {
        let silence = Failure(.transient, code: "aws-unavailable", "no")
        #expect(await run(seeing: ["InService"], refusal: silence) == ["join", "aws-unavailable"])
        #expect(await run(seeing: ["InService"]) == ["join", "complete"])
    }

    @Test func otherMachinesHaveNoWarmStart() {
        var boot = BootConfig(store: "", clusterName: "a.example.com", instanceGroup: "n", instance: "i", address: "")
        boot.platform = "aws"
        let without = WarmStart(of: boot, on: node) != nil
        boot.hasWarmPool = true
        let with = WarmStart(of: boot, on: node) != nil
        #expect(with && !without)
    }
}
