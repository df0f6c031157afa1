// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import Operations

@Suite struct NodeDrainTests {
    /// A ready node with one pod, which accepts every change.
    private struct OnePod: KubernetesAPI {
        let pod: JSONValue

        func get(_ path: String) -> JSONValue {
            path.hasPrefix("/api/v1/pods")
                ? ["items": [pod]] : ["status": ["conditions": [["type": "Ready", "status": "True"]]]]
        }

        func delete(_ path: String) {}
        func merge(_ patch: JSONValue, into path: String) {}
        func create(_ object: JSONValue, in path: String) {}
    }

    @Test(
        "a pod that has ended is awaited only until kubelet has let go of it",
        arguments: ["Succeeded", "Failed"],
        [(nil, false), (30, true), (0, false)] as [(Int?, Bool)]
    )
    func ended(phase: String, deletion: (grace: Int?, isAwaited: Bool)) async throws {
        var metadata: JSONValue = ["name": "db-0", "namespace": "default"]
        if let grace = deletion.grace {
            metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z"
            metadata["deletionGracePeriodSeconds"] = .int(grace)
        }
        let drain = NodeDrain(api: OnePod(pod: ["metadata": metadata, "status": ["phase": .string(phase)]]))
        let reason = try await drain.empty(["nodes-1"])
        #expect(reason == (deletion.isAwaited ? "pod default/db-0 on nodes-1 is terminating" : nil))
    }
}
