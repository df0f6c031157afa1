// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI
import NodeOS
import Synchronization

/// Notices another machine with this one's identity: their kubelets take turns in writing their boot's ID to the Node.
///
/// A reboot or a successor changes that ID once, and a restore of etcd twice.
final class CopyWatch: Sendable {
    /// How long a change counts; each kubelet writes every four seconds.
    private static let window = Duration.seconds(40)

    private let state = Mutex<(boot: String?, changes: [Duration])>((nil, []))

    /// Runs until the task is cancelled.
    func run(on machine: String, client: @escaping @Sendable () async throws -> KubeClient) async {
        let path = "/api/v1/nodes?fieldSelector=metadata.name%3D\(machine)"
        let node = Informer(path, fields: ["status": ["nodeInfo": ["bootID": .all]]], client: client)
        await node.run(on: ContinuousClock(), backoff: Backoff(first: .seconds(1), longest: .seconds(15))) {
            if let boot = node.last?.objects[machine]?.bootID { self.note(boot, at: .sinceBoot) }
        }
    }

    func note(_ boot: String, at now: Duration) {
        state.withLock { state in
            if state.boot ?? boot != boot { state.changes = state.changes.suffix(3) + [now] }
            state.boot = boot
        }
    }

    /// How often the ID has changed lately.
    func changes(at now: Duration) -> Int { state.withLock { $0.changes.count { now - $0 < Self.window } } }

    /// A machine without its address may be the copy, whose other symptoms would be blamed on the original.
    func amend(_ symptoms: [Symptom], at now: Duration) -> [Symptom] {
        let lost = symptoms.filter { $0.subject == NetworkProbe.address }
        guard changes(at: now) >= (lost.isEmpty ? 4 : 2) else { return lost.isEmpty ? symptoms : lost }
        let failure = Failure(
            .permanent,
            code: AgentFailure.copyCode,
            "two machines run with this one's identity",
            hint: "switch off the one that was started from a copy of the other's disk"
        )
        return [Symptom(.warning, of: "identity", failure)] + (lost.isEmpty ? symptoms : [])
    }
}
