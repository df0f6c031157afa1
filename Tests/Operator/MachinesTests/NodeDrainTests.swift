// SPDX-License-Identifier: Apache-2.0
import Core
import Eviction
import KubeAPI
import NodeAPI
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Machines
@testable import Validation

@Suite struct NodeDrainTests {
    /// A ready node with one pod.
    private func node(with pod: JSONValue) -> TestKube {
        var pod = pod.setting("spec.nodeName", to: "nodes-1")
        pod["metadata"]?["name"] = "db-0"
        pod["metadata"]?["namespace"] = "default"
        return TestKube(nodes: [TestKube.readyNode("nodes-1")], pods: [pod])
    }

    @Test(
        "a pod that has ended is awaited only until kubelet has let go of it",
        arguments: ["Succeeded", "Failed"],
        [(nil, false), (30, true), (0, false)] as [(Int?, Bool)]
    )
    func ended(phase: String, deletion: (grace: Int?, isAwaited: Bool)) async throws {
        var metadata: JSONValue = [:]
        if let grace = deletion.grace {
            metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z"
            metadata["deletionGracePeriodSeconds"] = .int(grace)
        }
        let drain = NodeDrain(api: node(with: ["metadata": metadata, "status": ["phase": .string(phase)]]))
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
                    let pod: JSONValue = ["metadata": metadata, "spec": spec, "status": status]
                    let api = node(with: pod)
                    let isSpent = owner == "ReplicaSet" && volume == "emptyDir" && running == nil
                    #expect(
                        try await (NodeDrain(api: api).empty(["nodes-1"], deleting: []).reason == nil) == isSpent,
                        "\(pod)"
                    )
                    let graces = api.changes.filter { $0.method == "POST" }.map {
                        $0.body.member(at: "deleteOptions.gracePeriodSeconds")?.wholeNumber
                    }
                    #expect(graces == (isSpent ? [0] : []), "\(pod)")
                }
            }
        }
    }
}
