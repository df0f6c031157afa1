// SPDX-License-Identifier: Apache-2.0
import StateStore
import Testing

@testable import EtcdManager

@Suite struct RegisterBoundsTests {
    @Test("a lease whose token would overflow is damaged, and is replaced", arguments: [Int.max, .min, .max - 1])
    func overflowingLease(token: Int) async throws {
        let store = MemoryStore()
        let registers = StoreRegisters(layout: ClusterLayout(clusterName: "a.test"), etcdCluster: "main") { store }
        try await registers.write(LeaderLease(holder: "x", token: token, renewals: 0), to: .lease, replacing: nil)
        await #expect(throws: RegisterError.self) { try await registers.read(.lease) }
        var leadership = Leadership(holder: "a")
        leadership.fence = 3
        for time in [Duration.zero, LeaderLease.length] { try await leadership.pursue(registers) { time } }
        #expect(leadership.token == 4)
    }

    @Test func anAddressWithASecondLineIsDamage() async throws {
        let registers = try await AgentScene(data: nil, cluster: nil, process: .stopped).registers
        let report = MemberReport(
            machine: "m",
            address: "10.0.0.1 a\n10.0.0.2",
            clientURL: "https://a:2379",
            data: .good
        )
        try await registers.write(report, to: .report(of: "a"), replacing: nil)
        await #expect(throws: RegisterError.self) { try await registers.read(.report(of: "a")) }
    }
}
