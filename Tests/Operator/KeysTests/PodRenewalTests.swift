// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Keys

struct PodRenewalTests {
    private static func pod(_ name: String, isReady: Bool = true) -> JSONValue {
        [
            "metadata": [
                "name": .string(name), "namespace": "shop", "uid": .string(name),
                "ownerReferences": [["kind": "ReplicaSet", "name": "web"]],
            ],
            "status": ["phase": "Running", "conditions": [["type": "Ready", "status": isReady ? "True" : "False"]]],
        ]
    }

    @Test(arguments: [true, false]) func aSuccessorThatIsNotReadyKeepsTheOtherPods(becomesReady: Bool) async throws {
        let bench = try await Bench.withGeneration()
        let (kube, old) = (bench.kube, ["a", "b", "c"].map { Self.pod($0) })
        kube.pods = old
        let renewal = PodRenewal(
            of: try await bench.repository.resolved("demo.example.com"),
            in: bench.repository,
            bench
        )
        var count = 0
        do {
            try await renewal.restart(old) { _ in
                count += 1
                kube.pods = Array(kube.pods.dropFirst()) + [Self.pod("new-\(count)", isReady: becomesReady)]
            }
            #expect(becomesReady && count == 3)
        } catch let failure as CommandFailure {
            #expect(!becomesReady && count == 1 && failure.description.contains("shop/new-1 is not ready"))
        }
    }
}
