// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

struct MachineTrustTests {
    @Test(
        arguments: [
            ("new\n", true, "public\nnew\n"), ("new\n", false, nil), (nil, true, "public\n"), ("old\n", false, nil),
        ] as [(String?, Bool, String?)]
    )
    func aChangeMustNotCutTheMachineOff(bundle: String?, readsStore: Bool, trusted: String?) async throws {
        var machine = FakeMachine()
        machine.put("old\n", at: NodePaths.installedTrustBundle)
        machine.put("public\nold\n", at: "/etc/ssl/certs/ca-certificates.crt")
        var used: String?
        let refusal = try await MachineTrust(node: FakeNode(machine)) { used = $0 }
            .change(to: bundle) { if !readsStore { throw CancellationError() } }
        #expect(used == trusted && (refusal == nil) == (readsStore || bundle == "old\n"))
    }
}
