// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import CommandTesting

struct GossipNameTests {
    @Test("only a name below k8s.local is private without a hosted zone") func privateWithoutZone() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        try await bench.succeed("create cluster --name demo.k8s.local --zones us-east-1a --dns private")
        let refused = await bench.run("create cluster --name demo.local --zones us-east-1a --dns private")
        #expect(refused.notes.contains("spec.dnsZone: is missing"))
    }
}
