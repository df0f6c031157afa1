// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Convergence

/// The objects that an update of the local cloud deals with; everything else on the host is kept.
struct LocalObjects: Sendable {
    typealias Target = DirectTarget<LocalHostReader, LocalHost>

    var declared: [Target.Object]
    /// The names of the machines to delete.
    var surplus: [String] = []

    /// Looks at each object once, and plans.
    func plan(on host: LocalHostReader) async throws -> Target {
        var found: [Target.Object] = []
        func look(for object: some CloudObject<LocalHostReader, LocalHost>) async throws {
            if let existing = try await object.find(in: host) { found.append(existing) }
        }
        for object in declared { try await look(for: object) }
        for name in surplus { try await look(for: LocalMachine(name: name)) }
        return try Target(declared: declared, found: found)
    }

    /// Applies the objects; without `approved`, whatever is needed now is allowed.
    func apply(
        on host: LocalHost,
        approved: [PlanEntry]? = nil,
        progress: (PlanEntry) -> Void = { _ in }
    ) async throws {
        let target = try await plan(on: host.reader)
        try await target.apply(
            on: host,
            reader: host.reader,
            approved: approved ?? target.changes,
            // Conflicts, such as two processes that want the same loop device, are resolved quickly or not at all.
            options: ConvergeOptions(retry: RetryPolicy(attempts: 3), clock: host.clock),
            progress: progress
        )
    }
}
