// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI

/// Keeps the conditions of this machine's Node, and records each change as an event.
struct ConditionWriter: Sendable {
    /// How often the Node is read while nothing changes: a restore or a new registration may have lost the conditions.
    private static let recheck = Duration.seconds(600)
    private static let backoff = Backoff(first: .seconds(10), longest: .seconds(40))

    private let name: String
    private var wanted: [NodeCondition] = []
    private var due = Duration.zero
    private var kubeletStart: Duration?
    private(set) var failures = 0

    init(of name: String) { self.name = name }

    /// A kubelet that starts registers its Node anew if that has been deleted, and the new Node has none of these conditions.
    mutating func note(kubeletStart start: Duration?, elapsed: Duration) {
        guard start != kubeletStart else { return }
        kubeletStart = start
        due = min(due, elapsed)
    }

    /// Makes no request unless the conditions have changed or another attempt is due.
    mutating func keep(
        _ conditions: [NodeCondition],
        at date: Date,
        elapsed: Duration,
        with client: () async throws -> KubeClient
    ) async throws {
        guard conditions != wanted || elapsed >= due else { return }
        wanted = conditions
        do {
            try await write(with: client(), at: date)
            (failures, due) = (0, elapsed + Self.recheck)
        } catch {
            var random = SystemRandomNumberGenerator()
            failures += 1
            due = elapsed + Self.backoff.wait(after: failures, using: &random)
            throw error
        }
    }

    private func write(with client: KubeClient, at date: Date) async throws {
        let time = JSONValue.string(date.formatted(.iso8601))
        let path = "/api/v1/nodes/\(name)"
        let present = try await client.get(path)?["status"]?["conditions"]?.array ?? []
        var changes: [JSONValue] = []
        var events: [NodeEvent] = []
        for condition in wanted {
            let old = present.first { $0["type"]?.string == condition.type }
            let status = condition.isTrue ? "True" : "False"
            let isSame = old?["status"]?.string == status
            guard !isSame || old?["message"]?.string != condition.message else { continue }
            changes.append([
                "type": .string(condition.type), "status": .string(status), "reason": .string(condition.reason),
                "message": .string(condition.message), "lastHeartbeatTime": time,
                "lastTransitionTime": isSame ? old?["lastTransitionTime"] ?? time : time,
            ])
            if condition.isTrue || old?["status"]?.string == "True" {
                events.append(NodeEvent(on: name, condition.reason, condition.message, isWarning: condition.isTrue))
            }
        }
        guard !changes.isEmpty else { return }
        try await client.mergeStrategically(["status": ["conditions": .array(changes)]], into: path + "/status")
        for event in events { try await client.record(event, from: "nodeup", on: name, at: date) }
    }
}
