// SPDX-License-Identifier: Apache-2.0
package import Core
package import FoundationEssentials

/// An Event about a Node.
package struct NodeEvent: Sendable, Equatable {
    package let node, reason, message: String
    package let isWarning: Bool

    package init(on node: String, _ reason: String, _ message: String, isWarning: Bool = false) {
        self.node = node
        self.reason = reason
        self.message = message
        self.isWarning = isWarning
    }
}

extension KubeClient {
    /// `kubectl describe node` looks for events whose UID is the node's name, as kubelet writes them.
    package func record(_ event: NodeEvent, from agent: String, on host: String, at date: Date) async throws {
        let node: JSONValue = [
            "apiVersion": "v1", "kind": "Node", "name": .string(event.node), "uid": .string(event.node),
        ]
        try await record(event, about: node, source: ["component": .string(agent), "host": .string(host)], at: date)
    }

    /// Records a warning about an object, which has its name, namespace and UID.
    package func warn(
        about object: JSONValue,
        kind: String,
        apiVersion: String = "v1",
        _ reason: String,
        _ message: String,
        from agent: String,
        at date: Date
    ) async throws {
        var subject: JSONValue = ["apiVersion": .string(apiVersion), "kind": .string(kind)]
        for field in ["name", "namespace", "uid"] { subject[field] = object["metadata"]?[field] }
        let event = NodeEvent(on: "", reason, message, isWarning: true)
        try await record(event, about: subject, source: ["component": .string(agent)], at: date)
    }

    private func record(_ event: NodeEvent, about subject: JSONValue, source: JSONValue, at date: Date) async throws {
        let time = JSONValue.string(date.formatted(.iso8601))
        let object: JSONValue = [
            "apiVersion": "v1", "kind": "Event",
            "metadata": ["generateName": .string("\(source["component"]?.string ?? "")-")],
            "involvedObject": subject, "source": source,
            "type": event.isWarning ? "Warning" : "Normal", "reason": .string(event.reason),
            "message": .string(event.message), "count": 1, "firstTimestamp": time, "lastTimestamp": time,
        ]
        try await create(object, in: "/api/v1/namespaces/\(subject["namespace"]?.string ?? "default")/events")
    }
}
