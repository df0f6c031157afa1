// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

@Suite("wording for newcomers") struct WordingTests {
    @Test("watch shows an API server that is not ready as an error only once protokube has lost patience")
    func startingAPIServer() async throws {
        let bench = try await Bench.withCluster()
        let failure = AgentFailure(code: "api-server-not-ready", message: "it is not ready")
        for phase in [AgentPhase.waiting, .failed] {
            try await bench.report(.sample("control-plane-local-a-1", phase, agent: "protokube", failure: failure))
            let output = await bench.run("watch cluster demo.example.com --once").exited(0).output
            #expect(output.contains("[api-server-not-ready]") == (phase == .failed))
            #expect(output.contains("the API server is starting") == (phase == .waiting))
        }
    }

    @Test("validate says that what it waits for is an etcd cluster")
    func etcdCluster() {
        let subjects = ["Etcd", "Backup", "Node"].map {
            ValidationReport.Problem(kind: $0, name: "main", message: "").subject
        }
        #expect(subjects == ["etcd main", "etcd main", "main"])
    }
}
