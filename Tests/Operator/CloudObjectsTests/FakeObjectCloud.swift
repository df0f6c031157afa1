// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

/// An object that lives inside its `parent`, and can be switched from one `peer` to another.
struct FakeObject: CloudObject, Equatable {
    static let kind = "thing"
    static let immutable: Set<String> = ["range", "parent"]

    let name: String
    var attributes: [String: AttributeValue] = [:]

    static func link(_ name: String) -> AttributeValue { .reference(FakeObject(name: name).reference) }
    static func cost(of action: PlanEntry.Action, changing attributes: Set<String>) -> MachineCost {
        action == .delete ? .replace : action == .modify ? .reload : .nothing
    }

    func find(in cloud: FakeObjectCloud) async -> FakeObject? { await cloud.read(name) }
    func write(_ changed: Set<String>, over found: FakeObject?, in cloud: FakeObjectCloud) async throws {
        try await cloud.write(name, attributes.filter { changed.contains($0.key) })
    }
    func delete(in cloud: FakeObjectCloud) async throws { try await cloud.delete(name) }
}

/// A cloud in memory that records its calls, and can fail after any write.
actor FakeObjectCloud {
    private(set) var objects: [String: FakeObject]
    private(set) var writes: [String] = []
    private(set) var reads = 0
    private let crash: Int?

    init(_ objects: [FakeObject] = [], crashAfter crash: Int? = nil) {
        self.objects = Dictionary(uniqueKeysWithValues: objects.map { ($0.name, $0) })
        self.crash = crash
    }

    func read(_ name: String) -> FakeObject? {
        reads += 1
        return objects[name]
    }

    func write(_ name: String, _ attributes: [String: AttributeValue]) throws {
        objects[name, default: FakeObject(name: name)].attributes.merge(attributes) { $1 }
        try record("+" + name)
    }

    func delete(_ name: String) throws {
        objects[name] = nil
        objects = objects.mapValues { object in
            FakeObject(name: object.name, attributes: object.attributes.filter { $0.value != FakeObject.link(name) })
        }
        try record("-" + name)
    }

    private func record(_ write: String) throws {
        writes.append(write)
        if writes.count == crash { throw Failure(.permanent, code: "crash", "crashed") }
    }

    func plan(_ declared: [FakeObject]) throws -> DirectTarget<FakeObjectCloud, FakeObjectCloud> {
        try DirectTarget(declared: declared.map { $0 }, found: objects.values.map { $0 })
    }

    nonisolated func apply(_ declared: [FakeObject], approved: [PlanEntry]? = nil) async throws {
        let target = try await plan(declared)
        try await target.apply(on: self, reader: self, approved: approved ?? target.changes) { _ in }
    }
}
