// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import Synchronization

/// Keeps the ``Enforcement`` on this machine's Node, apart from the table, which never waits for a request.
final class EnforcementNote: Sendable {
    private let path: String
    private let client: @Sendable () async throws -> KubeClient
    private let wanted = Mutex<Enforcement?>(nil)

    init(of machine: String, client: @escaping @Sendable () async throws -> KubeClient) {
        (path, self.client) = ("/api/v1/nodes/\(machine)", client)
    }

    func set(_ enforcement: Enforcement?) { wanted.withLock { $0 = enforcement } }

    func write(_ enforcement: Enforcement?) async throws {
        let value = enforcement.map { JSONValue.string($0.description) } ?? .null
        try await client().merge(["metadata": ["annotations": .object([Enforcement.annotation: value])]], into: path)
    }

    /// Runs until the task is cancelled.
    ///
    /// A restore or a new registration may lose the annotation, so it is renewed.
    func run(on clock: any Clock<Duration>) async {
        let elapsed = clock.stopwatch()
        var (told, due) = (Enforcement?.none, Duration.zero)
        while (try? await clock.sleep(for: PolicyRun.interval)) != nil {
            guard let now = wanted.withLock({ $0 }), now != told || elapsed() >= due else { continue }
            told = now
            // `validate` names a machine that has not been heard.
            let isHeard = (try? await write(now)) != nil
            due = elapsed() + (isHeard ? .seconds(600) : .seconds(Int.random(in: 2...8)))
        }
    }
}
