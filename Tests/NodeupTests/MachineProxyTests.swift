// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import NodeBuilders
import NodeTesting
import SystemPackage
import Testing

@testable import Nodeup

@Suite struct MachineProxyTests {
    private static let old = EgressProxy(url: "http://old:80", excludes: [])
    private static let new = EgressProxy(url: "http://new:80", excludes: [])

    @Test func aGenerationOverridesUserDataEvenWithoutAProxy() async throws {
        var machine = FakeMachine()
        machine.put(#"{"egressProxy": {"url": "http://old:80", "excludes": []}}"#, at: FilePath(BootConfig.path))
        let node = FakeNode(machine)
        #expect(await MachineProxy.read(on: node) == Self.old)
        let proxies: [EgressProxy?] = [Self.new, nil]
        for proxy in proxies {
            var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
            inputs.config.egressProxy = proxy
            try await SealedInputs(node: node).write(inputs)
            #expect(await MachineProxy.read(on: node) == proxy)
        }
    }

    @Test(arguments: [true, false]) func aChangeMustNotCutTheMachineOff(_ works: Bool) async {
        var used: EgressProxy? = Self.old
        let refusal = await MachineProxy.change(
            from: Self.old,
            to: Self.new,
            use: { used = $0 },
            readStore: { if !works { throw CancellationError() } }
        )
        #expect(used == (works ? Self.new : Self.old))
        #expect((refusal == nil) == works)
    }
}
