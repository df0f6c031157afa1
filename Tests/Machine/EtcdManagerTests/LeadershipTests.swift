// SPDX-License-Identifier: Apache-2.0
import StateStore
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// Which machine leads, pass by pass, with independent clocks.
@Suite struct LeadershipTests {
    private let registers: StoreRegisters = {
        let store = MemoryStore()
        return StoreRegisters(layout: BackupScene.layout, etcdCluster: "main") { store }
    }()

    /// Runs a number of passes on both machines, five seconds apart, and returns who led in each.
    private func looks(
        _ count: Int,
        from began: Duration = .zero,
        _ one: inout Leadership,
        _ other: inout Leadership,
        oneHears: Bool
    ) async throws -> [String] {
        var led: [String] = []
        for look in 0..<count {
            let now = began + .seconds(5 * look)
            try await one.pursue(registers, now: { now })
            try await other.pursue(registers, now: { now })
            let leaders = [("one", one), ("other", other)].filter { $0.1.token(at: now) != nil }.map(\.0)
            led.append(leaders.joined(separator: " and "))
            if one.token(at: now) != nil { one.note(hears: oneHears, at: now) }
            if other.token(at: now) != nil { other.note(hears: true, at: now) }
        }
        return led
    }

    @Test func whoeverLeadsGoesOnWhileItHearsMembers() async throws {
        var (one, other) = (Leadership(holder: "one"), Leadership(holder: "other"))
        let led = try await looks(100, &one, &other, oneHears: true)
        #expect(Set(led) == ["one"])
    }

    @Test func whoeverHearsNobodyLeavesTheLeaseToOthers() async throws {
        var (one, other) = (Leadership(holder: "one"), Leadership(holder: "other"))
        let led = try await looks(100, &one, &other, oneHears: false)
        let resigned = try #require(led.firstIndex { $0 != "one" })
        #expect(.seconds(5 * resigned) >= Leadership.patience)
        let taken = try #require(led.firstIndex(of: "other"))
        #expect(.seconds(5 * (taken - resigned)) <= LeaderLease.length + .seconds(5))
        #expect(Set(led[taken...]) == ["other"], "a working leader keeps the lease")
    }

    /// It would add members again that the last leader has removed.
    @Test func whoeverGoesByAnOlderDeclarationNeitherTakesTheLeaseNorKeepsIt() async throws {
        var (one, other) = (Leadership(holder: "one"), Leadership(holder: "other"))
        try await one.pursue(registers, generation: 8, now: { .zero })
        for look in 0..<20 { try await other.pursue(registers, generation: 7, now: { .seconds(5 * look) }) }
        #expect(other.token(at: .seconds(95)) == nil)
        try await one.pursue(registers, generation: 7, now: { .seconds(100) })
        #expect(one.token(at: .seconds(100)) == nil, "its declaration is now older")
        for look in 21..<30 { try await other.pursue(registers, generation: 8, now: { .seconds(5 * look) }) }
        #expect(other.token(at: .seconds(145)) != nil)
    }

    @Test func whereNobodyHearsAnybodyOneLeadsAgain() async throws {
        var (one, other) = (Leadership(holder: "one"), Leadership(holder: "other"))
        var began = Duration.zero
        // The other machine is down all the time.
        for _ in 0..<3 {
            for look in 0..<60 {
                let now = began + .seconds(5 * look)
                try await one.pursue(registers, now: { now })
                if one.token(at: now) != nil { one.note(hears: false, at: now) }
            }
            began += .seconds(300)
            let now = began
            try await one.pursue(registers, now: { now })
        }
        let later = began + Leadership.rest
        try await one.pursue(registers, now: { later })
        #expect(one.token(at: later) != nil)
        try await other.pursue(registers, now: { later })
        #expect(other.token(at: later) == nil)
    }

    /// The record knows a higher token, and would refuse a leader with a lower one for ever.
    @Test(arguments: [nil, LeaderLease(holder: "one", token: 3, renewals: 9)])
    func aLeaseThatWasLostOrPutBackIsTakenAnewAboveAllOfBefore(left: LeaderLease?) async throws {
        var (one, other) = (Leadership(holder: "one"), Leadership(holder: "other"))
        if let left { try await registers.write(left, to: .lease, replacing: nil) }
        (one.fence, other.fence) = (57, 57)
        let led = try await looks(20, &one, &other, oneHears: true)
        let taken = try #require(led.firstIndex { !$0.isEmpty })
        #expect(.seconds(5 * taken) >= LeaderLease.length, "the previous leader may still be active")
        #expect(Set(led[taken...]).count == 1 && !led[taken].contains("and"))
        #expect(one.token(at: .seconds(95)) ?? other.token(at: .seconds(95)) ?? 0 > 57)
    }

    /// The machine of a deleted instance group knows of no members at all.
    @Test(arguments: [[], ["b"]]) func aLeaderThatIsNoLongerDeclaredStopsAtOnce(_ left: [String]) async throws {
        let all = ["a", "b", "c"]
        let scene = try await AgentScene(all, data: nil, cluster: nil, process: .running(isCurrent: true))
        var agent = scene.agent()
        _ = try await agent.tick(AgentScene.spec(nil, all))
        #expect(agent.leads)
        _ = try await agent.tick(AgentScene.spec(nil, left))
        #expect(!agent.leads)
    }

    @Test func noMemberIsRemovedForAnEmptyDeclaration() {
        let view = MembershipView.threeMembers("3.5.21")
        #expect(LeaderStep.begin(view, AgentScene.spec(nil, ["a"]), .all) == .beginRemoval(member: "b"))
        #expect(LeaderStep.begin(view, AgentScene.spec(nil, []), .all) == nil)
    }
}
