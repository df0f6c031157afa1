// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import CommandTesting

@Suite struct AuditPolicyTests {
    @Test func itIsRefusedUnlessControlPlanesGetTheFile() async throws {
        let bench = try await Bench.withGeneration()
        let policy = "set cluster demo.example.com spec.kubeAPIServer.auditPolicyFile=/srv/audit.yaml"
        let file = ["name=a", "path=/srv/audit.yaml", "content=x"].map { " spec.fileAssets[0].\($0)" }.joined()
        for line in [policy, "\(policy)\(file) spec.fileAssets[0].roles=Node"] {
            let result = await bench.run(line)
            #expect(result.code == 1 && result.notes.contains("/srv/audit.yaml is missing on control-plane machines"))
        }
        try await bench.succeed(policy + file)
    }
}
