// SPDX-License-Identifier: Apache-2.0
import Core
import Eviction
import Foundation
import KubeAPI
import NodeAPI
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Machines
@testable import Update

/// What a drain does about pods that have nowhere to go, or nothing to stand in for them.
@Suite struct MovingPodsTests {
    private let api = TestKube(nodes: [TestKube.readyNode("a"), TestKube.readyNode("b")], pods: [])

    private func pod(_ name: String, on node: String, isReady: Bool = true, _ spec: JSONValue = [:]) -> JSONValue {
        let owner: JSONValue = ["kind": "ReplicaSet", "controller": true, "uid": .string(String(name.prefix(3)))]
        return [
            "metadata": ["name": .string(name), "namespace": "shop", "ownerReferences": [owner]],
            "spec": spec.setting("nodeName", to: .string(node)),
            "status": ["phase": "Running", "conditions": [["type": "Ready", "status": isReady ? "True" : "False"]]],
        ]
    }

    /// The pods that are left on the node `a` after a step of its drain.
    private func left(after seconds: Int) async throws -> [String] {
        let drain = NodeDrain(api: api, now: { Date(timeIntervalSince1970: Double(1_700_000_000 + seconds)) })
        _ = try await drain.empty(["a"], deleting: [])
        return api.pods.filter { $0.isLivePod && $0.podNode == "a" }.map(\.objectName)
    }

    @Test(arguments: [true, false]) func theLastReadyReplicaWaitsForAnother(becomesReady: Bool) async throws {
        api["pods"] = [pod("web-1", on: "a"), pod("web-2", on: "a"), pod("one-1", on: "a")]
        #expect(try await left(after: 0) == ["web-2"])
        api["pods"] = [pod("web-2", on: "a"), pod("web-3", on: "b", isReady: false)]
        #expect(try await left(after: 5) == ["web-2"])
        api["pods"] = [pod("web-2", on: "a"), pod("web-3", on: "b", isReady: becomesReady)]
        #expect(try await left(after: becomesReady ? 6 : Drain.replicaTimeout) == [])
    }

    @Test func noReplicaWaitsForOneThatNoNodeTakes() async throws {
        api.nodes[1]["spec"] = ["taints": [["key": "gpu", "effect": "NoSchedule"]]]
        api["pods"] = [pod("web-1", on: "a"), pod("web-2", on: "a")]
        #expect(try await left(after: 0) == [])
    }

    @Test(arguments: [true, false]) func aPlanNamesThePodsThatCannotMove(hasFixedNodes: Bool) async throws {
        let term: JSONValue = [
            "matchExpressions": [["key": "kubernetes.io/hostname", "operator": "In", "values": ["a"]]]
        ]
        let volume: JSONValue = [
            "claimRef": ["namespace": "shop", "name": "data"], "local": ["path": "/data"],
            "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]],
        ]
        api["persistentvolumes"] = [["metadata": ["name": "pv-1"], "spec": volume]]
        var (bare, daemon) = (pod("bare", on: "a"), pod("agent", on: "a", ["nodeSelector": ["disk": "ssd"]]))
        bare["metadata"]?["ownerReferences"] = []
        daemon["metadata"]?["ownerReferences"] = [["kind": "DaemonSet"]]
        api["pods"] = [
            bare, daemon, pod("web-1", on: "a"), pod("fast", on: "a", ["nodeSelector": ["disk": "ssd"]]),
            pod("db-0", on: "a", ["volumes": [["persistentVolumeClaim": ["claimName": "data"]]]]),
            pod("elsewhere", on: "b", ["nodeSelector": ["disk": "ssd"]]),
        ]
        let down = "it is down while that machine is drained"
        let expected = [
            "pod shop/bare on a cannot move, since it has no controller; the drain ends it for good",
            "pod shop/db-0 on a cannot move, since its claim data is a local volume; \(down)",
            "pod shop/fast on a cannot move, since no other node takes it; \(down)",
        ]
        let found = try await ImmovablePods(api: api, hasFixedNodes: hasFixedNodes).warnings(on: ["a"])
        #expect(found == Array(expected.prefix(hasFixedNodes ? 3 : 2)))
    }

    @Test func aRollingUpdateAndAnUpgradeShowThem() async throws {
        let bare: JSONValue = ["metadata": ["name": "bare", "namespace": "shop"], "spec": ["nodeName": "nodes-1"]]
        let world = try await FleetWorld(workers: 1)
        world.fleet.api.edit("pods") { $0.append(bare) }
        let plan = try await world.succeed("rolling-update cluster demo.example.com --force")
        #expect(plan.contains("warning: pod shop/bare on nodes-1 cannot move"), "\(plan)")
        let scene = try await UpgradeScene("1.20.2")
        scene.bench.kube["pods"] = [bare]
        #expect(try await scene.walk(to: "1.21.14").warnings.contains { $0.hasPrefix("pod shop/bare on nodes-1") })
    }
}
