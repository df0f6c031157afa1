// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

/// What controllers have written outlasts every update.
struct ControllersLaw {
    let world: CloudWorld
    /// All that exists in the cloud once nothing is under way, by path.
    let objects: @Sendable () async throws -> [String: JSONValue]

    /// Lets controllers write, and then updates the cluster, first as it is and then after a command that changes it.
    func check(changing edit: String, after write: () async throws -> Void) async throws {
        let before = try await objects()
        try await write()
        let used = try await objects()
        try #require(used != before)

        let plan = try await world.run("update cluster")
        #expect(plan == "No changes need to be applied\n")
        try await world.run("update cluster --yes")
        #expect(world.wire.writes == 0, "\(world.wire.calls)")

        try await world.run(edit)
        try await world.run("update cluster --yes")
        let after = try await objects()
        try #require(after != used)
        for (path, object) in used {
            for (member, value) in object.object ?? [:] where before[path]?.object?[member] != value {
                let kept = after[path]?.object?[member]
                #expect(kept == value, "\(member) of \(path)")
            }
        }
    }
}
