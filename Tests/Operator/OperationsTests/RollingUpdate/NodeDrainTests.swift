// SPDX-License-Identifier: Apache-2.0
import Core
import Eviction
import NodeAPI
import Operations
import Testing

@testable import ClusterOperations
@testable import ClusterState
@testable import CommandTesting

@Suite struct NodeDrainTests {
    /// A ready node with one pod, which accepts every change.
    private struct OnePod: KubernetesAPI {
        let pod: JSONValue
        let graces = Bench.Recorder()

        func get(_ path: String) -> JSONValue {
            path.hasPrefix("/api/v1/pods")
                ? ["items": [pod]] : ["status": ["conditions": [["type": "Ready", "status": "True"]]]]
        }

        func delete(_ path: String) {}
        func merge(_ patch: JSONValue, into path: String) {}
        func create(_ object: JSONValue, in path: String) {
            graces.add(object["deleteOptions"]?["gracePeriodSeconds"] == 0 ? "none" : "the pod's")
        }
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
        let reason = try await drain.empty(["nodes-1"], deleting: []).reason
        #expect(reason == (deletion.isAwaited ? "pod default/db-0 on nodes-1 is terminating" : nil))
    }

    @Test("the waits for load balancers do not count against the timeout, and all is taken back")
    func balancers() async throws {
        let world = try await FleetWorld(workers: 3)
        await world.fleet.addBalancer()
        let elapsed = world.stopwatch()
        let roll = "rolling-update cluster demo.example.com --yes --force --instance-group-roles node"
        try await world.succeed("\(roll) --drain-timeout 10s")
        #expect(elapsed() >= .seconds(3 * BalancerWaits.standard.connections))
        try await world.expectTidy(workers: 3)
    }

    @Test("a grace period is cut short only once nothing runs, and nobody needs the pod's name or its volumes")
    func spent() async throws {
        for owner in ["ReplicaSet", "StatefulSet", "Job"] {
            for volume in ["emptyDir", "persistentVolumeClaim", "awsElasticBlockStore"] {
                for running in [nil, "containerStatuses", "initContainerStatuses"] {
                    var status: JSONValue = ["containerStatuses": [["state": ["terminated": [:]]]]]
                    if let running { status[running] = [["state": ["running": [:]]]] }
                    let metadata: JSONValue = [
                        "deletionTimestamp": "2026-01-01T00:00:00Z", "ownerReferences": [["kind": .string(owner)]],
                    ]
                    let spec: JSONValue = ["volumes": [.object(["name": "secret", volume: [:]])]]
                    let api = OnePod(pod: ["metadata": metadata, "spec": spec, "status": status])
                    let isSpent = owner == "ReplicaSet" && volume == "emptyDir" && running == nil
                    #expect(
                        try await (NodeDrain(api: api).empty(["nodes-1"], deleting: []).reason == nil) == isSpent,
                        "\(api.pod)"
                    )
                    #expect(api.graces.all == (isSpent ? ["none"] : []), "\(api.pod)")
                }
            }
        }
    }
}
