// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import Testing

@testable import CloudObjects

@Suite("Cloud objects")
struct CloudObjectTests {
    private func objects(range: String = "a", subnet: String = "subnet") -> [FakeObject] {
        [
            FakeObject(name: "group", attributes: ["peer": FakeObject.link(subnet)]),
            FakeObject(name: subnet, attributes: ["parent": FakeObject.link("vpc")]),
            FakeObject(name: "vpc", attributes: ["range": .text(range)]),
        ]
    }

    /// Checks that exactly these writes lead from one state to the other, even with a crash after any of them.
    private func laws(from old: [FakeObject], to new: [FakeObject], writes: [String]) async throws {
        for crash in 0...writes.count {
            let cloud = FakeObjectCloud(old, crashAfter: crash)
            let plan = try await cloud.plan(new).changes
            #expect(plan.count == writes.count)
            #expect(try await cloud.plan(new.reversed()).changes == plan)
            #expect(await cloud.writes.isEmpty)
            if crash > 0 { await #expect(throws: Failure.self) { try await cloud.apply(new) } }
            try await cloud.apply(new, approved: plan)
            #expect(await cloud.writes == writes)
            #expect(await cloud.reads <= writes.count)
            #expect(try await cloud.plan(new).changes.isEmpty)
        }
    }

    @Test("are created in the order of their references, and removed in reverse")
    func order() async throws {
        try await laws(from: [], to: objects(), writes: ["+vpc", "+subnet", "+group"])
        try await laws(from: objects(), to: [], writes: ["-group", "-subnet", "-vpc"])
        try await laws(from: objects(), to: objects(subnet: "new"), writes: ["+new", "+group", "-subnet"])
    }

    @Test("are replaced if an immutable attribute changes, which changes what refers to them")
    func replacement() async throws {
        let new = objects(range: "b")
        try await laws(from: objects(), to: new, writes: ["-subnet", "-vpc", "+vpc", "+subnet", "+group"])
        let plan = try await FakeObjectCloud(objects()).plan(new).changes
        #expect(plan.map(\.cost) == [.reload, .replace, .nothing, .replace, .nothing])
        #expect(plan.first?.details == ["+ peer  subnet", "cost: reload"])
    }

    @Test("keep attributes that are not declared")
    func undeclared() async throws {
        var old = objects()
        old[0].attributes["owner"] = .text("somebody")
        try await laws(from: old, to: objects(), writes: [])
    }

    @Test("are not touched if any change was not approved")
    func approval() async throws {
        let cloud = FakeObjectCloud(objects())
        let plan = try await cloud.plan(objects(range: "b")).changes
        let failure = await #expect(throws: Failure.self) { try await cloud.apply(objects(range: "c"), approved: plan) }
        #expect(failure?.code == "plan-outdated")
        #expect(await cloud.writes.isEmpty)
    }

    @Test("may be finished under the same approval after a write has failed halfway, but nothing more")
    func halfWritten() throws {
        func thing(_ values: [String: String]) -> FakeObject {
            FakeObject(name: "vpc", attributes: values.mapValues(AttributeValue.text))
        }
        let wanted = ["range": "a", "size": "2", "label": "x"]
        func isApproved(from planned: [String: String]?, finding current: [String: String]) throws -> Bool {
            let task = ObjectTask(object: thing(wanted), snapshot: planned.map { .init(thing($0)) })
            let approval = Approval(Plan(entries: [try #require(try task.change()).approval]))
            let changes = try task.plan(from: .init(thing(wanted.merging(current) { $1 }))).flatMap(\.changes)
            return (try? approval.check(changes, of: task.id)) != nil
        }
        #expect(try isApproved(from: nil, finding: ["size": "default"]))
        #expect(try isApproved(from: ["range": "a", "size": "0", "label": "x"], finding: ["size": "1"]))
        #expect(try !isApproved(from: ["range": "a", "size": "0", "label": "x"], finding: ["label": "theirs"]))
        #expect(try !isApproved(from: nil, finding: ["range": "theirs"]))
    }

    @Test("approve any value where the plan has an unknown one, and no other change")
    func unknownValues() async throws {
        func object(key: AttributeValue, size: String = "1") -> [FakeObject] {
            [FakeObject(name: "a", attributes: ["tags": .map(["key": key, "size": .text(size)])])]
        }
        let cloud = FakeObjectCloud()
        let plan = try await cloud.plan(object(key: .pending)).changes
        #expect(plan.first?.details == ["+ tags  key=(known after apply), size=1"])
        let failure = await #expect(throws: Failure.self) {
            try await cloud.apply(object(key: .text("k"), size: "2"), approved: plan)
        }
        #expect(failure?.code == "plan-outdated")
        try await cloud.apply(object(key: .text("k")), approved: plan)
        #expect(await cloud.writes == ["+a"])
    }
}
