// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeBuilders
import Testing

@testable import Protokube
@testable import TurnTesting

struct HandoverTests {
    private let machine = PodMachine("a", FakeTurnAPI.controlPlanes())

    @Test func aPodIsUpdatedUntilKubeletHasStartedItAndThenLeftAsItWas() async throws {
        await machine.declare("new")
        try await machine.pods.hand(NodePaths.apiServerManifest)
        let handed = await machine.handed()
        let step = HandoverStep(pods: machine.pods, logs: PodLogs(node: machine.node))
        for _ in 0..<3 {
            let before = await machine.handed()
            #expect(await code(step) == nil)
            #expect(await machine.handed() != before)
            #expect(await machine.handed()?["metadata"]?["uid"] == handed?["metadata"]?["uid"])
            #expect(try await machine.pods.podState(of: NodePaths.apiServerManifest) == .current)
        }
        await machine.run()
        for _ in 0..<2 {
            #expect(await code(step) == nil)
            #expect(await machine.handed() == handed)
        }
    }

    @Test func controllersTakeAMinorReleaseAfterTheAPIServer() async throws {
        let leases = FakeTurnAPI.controlPlanes()
        let turn = RestartTurn(subject: .controllers, turn: leases.turn, identity: "a", api: machine.server) { 1 }
        let step = machine.controllers(turn)
        func declare(_ release: String) async {
            for name in ["kube-apiserver", "kube-scheduler"] {
                let container: JSONValue = ["image": .string("\(name):v\(release)")]
                await machine.declare(
                    ["metadata": ["annotations": [:]], "spec": ["containers": [container]]],
                    as: name
                )
            }
        }
        await declare("1.33.4")
        for name in [NodePaths.apiServerManifest, "kube-scheduler.json"] { try await machine.pods.start(name) }
        await machine.run("kube-scheduler")
        await declare("1.34.3")
        #expect(await code(step) == "api-server-restarts")
        #expect(try await machine.pods.podState(of: "kube-scheduler.json") == .outdated)
        try await machine.pods.hand(NodePaths.apiServerManifest)
        _ = await code(step)
        #expect(try await machine.pods.podState(of: "kube-scheduler.json") == .current)
    }

    @Test(arguments: [("a_1", 10, true), ("a_2", 20, false), ("b_1", 10, false)])
    func onlyTheLeaseOfTheFormerPodIsFreed(holder: String, second: Int, isFreed: Bool) async throws {
        let spec: JSONValue = [
            "holderIdentity": .string(holder), "acquireTime": .string("1970-01-01T00:00:\(second).500000Z"),
        ]
        machine.server.lease.value = ["metadata": ["resourceVersion": "7"], "spec": spec]
        let trial = LeadershipTrial(api: machine.server, hostname: { "a" }, date: { Date() }, now: { .zero })
        try await trial.release(for: [:], handedOver: Date(timeIntervalSince1970: 20))
        #expect(machine.server.lease.value?["spec"]?["holderIdentity"]?.string == (isFreed ? "" : holder))
    }
}
