// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import Testing

@testable import CommandTesting

/// The API server of the commands' tests is no kinder than a real one.
struct TestKubeTests {
    private func status(of request: () async throws -> Void) async -> Int? {
        do { try await request() } catch { return (error as? KubeError)?.code }
        return 200
    }

    @Test func aPatchNeedsItsObjectAndItsVersion() async throws {
        let (kube, path) = (TestKube(nodes: [TestKube.readyNode("a")]), "/api/v1/nodes/a")
        let version = try #require(kube.nodes[0]["metadata"]?["resourceVersion"])
        let patch: JSONValue = ["metadata": ["resourceVersion": version], "spec": ["unschedulable": true]]
        var statuses: [Int?] = []
        for place in [path, path, "/api/v1/nodes/b", "/api/v1/unknown/a"] {
            statuses.append(await status { try await kube.merge(patch, into: place) })
        }
        #expect(statuses == [200, 409, 404, 404])
        #expect(try await kube.get(path).isCordoned)
        #expect(try await kube.get("/api/v1/unknown") == .null)
    }

    @Test func anEvictedPodLingersAndNoLongerCountsForItsBudget() async {
        let kube = TestKube(pods: ["a", "b"].map { TestSystem.pod($0, app: "web", on: "node") })
        kube.require(available: 1, withLabel: "k8s-app", "web")
        var statuses: [Int?] = []
        for name in ["a", "b", "c"] {
            let path = "/api/v1/namespaces/kube-system/pods/\(name)/eviction"
            statuses.append(await status { try await kube.create([:], in: path) })
        }
        #expect(statuses == [200, 429, 404])
        #expect(kube.pods.map(\.isLivePod) == [false, true])
    }
}
