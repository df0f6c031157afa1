// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import FoundationEssentials
import KubeAPI
import NodeTesting
import StateStore
import Testing

@testable import Protokube

/// The removal of the catalogue's enforcer once the machines have taken over.
@Suite struct PolicyHandoverTests {
    let fixture = Fixture()
    let api = FakeAPI()
    let clock = SimulatedClock()

    private static func report(_ enforcement: Enforcement) -> JSONValue {
        ["metadata": ["annotations": .object([Enforcement.annotation: .string(enforcement.description)])]]
    }

    private func publish(isSuperseded: Bool, custom: [String], after head: PublishedHead?) async throws -> PublishedHead
    {
        var (index, entry) = (AddonIndex(), AddonIndex.Entry())
        if isSuperseded { entry.supersede() }
        index.addons[PolicyHandover.key] = entry
        let objects: JSONValue = [["apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": "enforcer"]]]
        let others = [
            AddonIndex.objectName: try [UInt8](JSONEncoder().encode(index)),
            AddonIndex.objectName(of: PolicyHandover.key): try objects.encoded(),
        ]
        let next = try await fixture.publish(addons: ["bootstrap"], custom: custom, others: others, previous: head)
        _ = try await fixture.source.current()
        return next
    }

    @Test func itGoesAfterTheLastNodeHoldsUpNothingAndStaysAway() async throws {
        try await fixture.seal()
        let step = AddonsStep(isEssential: false, source: fixture.source, cluster: api, clock: clock)
        func objects() async throws -> [String] {
            try await step.converge(SilentObserver())
            return await api.stored.keys.filter { $0 != "kopslite-addons" }.sorted()
        }
        for node in ["a", "b"] { await api.register(node) }
        let first = try await publish(isSuperseded: false, custom: ["old"], after: nil)
        #expect(try await objects() == ["enforcer", "old"])
        _ = try await publish(isSuperseded: true, custom: ["new"], after: first)
        try await api.change(node: "a", by: Self.report(.idle))
        #expect(try await objects() == ["enforcer", "new"])
        try await api.change(node: "b", by: Self.report(.enforcing))
        #expect(try await objects() == ["new"])
        await api.register("c")
        try await clock.sleep(for: .seconds(181))
        #expect(try await objects() == ["new"])
    }

    @Test(arguments: [(Enforcement.idle, true), (.failed("it has no nft"), true), (.enforcing, false)])
    func onlyATableCountsOnceThereIsAPolicy(enforcement: Enforcement, waits: Bool) {
        #expect((PolicyHandover.obstacle(among: [Self.report(enforcement)], hasPolicies: true) != nil) == waits)
    }
}
