// SPDX-License-Identifier: Apache-2.0
import Core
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
        let time = JSONValue.string(date.formatted(.iso8601))
        let object: JSONValue = [
            "apiVersion": "v1", "kind": "Event", "metadata": ["generateName": .string("\(agent)-")],
            "involvedObject": [
                "apiVersion": "v1", "kind": "Node", "name": .string(event.node), "uid": .string(event.node),
            ],
            "source": ["component": .string(agent), "host": .string(host)],
            "type": event.isWarning ? "Warning" : "Normal", "reason": .string(event.reason),
            "message": .string(event.message), "count": 1, "firstTimestamp": time, "lastTimestamp": time,
        ]
        try await create(object, in: "/api/v1/namespaces/default/events")
    }
}
