// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import NodeTesting
import Testing

@testable import Protokube

@Suite struct CustomAddonsStepTests {
    let fixture = Fixture()
    let api = FakeAPI()
    let clock = SimulatedClock()

    @Test func onlyTheOneThatFailsIsNamedAndTriedAgain() async throws {
        try await fixture.seal()
        try await fixture.publish(addons: ["bootstrap"], custom: ["c", "b", "a"])
        #expect(try await fixture.source.current().set.addons.map(\.name) == ["bootstrap"])
        let step = AddonsStep(isEssential: false, source: fixture.source, cluster: api, clock: clock)
        #expect(!step.isEssential)
        await api.refuse(["b"])
        for _ in 1...2 {
            let failure = await #expect(throws: Failure.self) { try await step.converge(SilentObserver()) }
            #expect(failure?.message == "1 of 3 add-ons could not be applied: b: ConfigMap b: refused")
        }
        await api.refuse([])
        for _ in 1...2 { try await step.converge(SilentObserver()) }
        #expect(await api.names == ["a", "c", "b"])
        await api.forget()
        try await clock.sleep(for: .seconds(181))
        try await step.converge(SilentObserver())
        #expect(await api.names == ["a", "b", "c"], "drift is corrected")
    }

    @Test func aNewGenerationIsAppliedAtOnce() async throws {
        try await fixture.seal()
        let first = try await fixture.publish(addons: ["bootstrap"])
        let step = AddonsStep(isEssential: false, source: fixture.source, cluster: api, clock: clock)
        _ = try await fixture.source.current()
        try await step.converge(SilentObserver())
        try await fixture.publish(addons: ["bootstrap"], custom: ["a"], previous: first)
        _ = try await fixture.source.current()
        try await step.converge(SilentObserver())
        #expect(await api.names == ["a"])
    }

    @Test func oneThatLeavesTheGenerationIsRemoved() async throws {
        try await fixture.seal()
        let step = AddonsStep(isEssential: false, source: fixture.source, cluster: api, clock: clock)
        var head = try await fixture.publish(addons: ["bootstrap"])
        for custom in [["a", "b"], ["b"]] {
            head = try await fixture.publish(addons: ["bootstrap"], custom: custom, previous: head)
            _ = try await fixture.source.current()
            try await step.converge(SilentObserver())
            #expect(await api.stored.keys.sorted() == custom + ["kopslite-addons"])
        }
    }
}
