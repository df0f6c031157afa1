// SPDX-License-Identifier: Apache-2.0
import StateStore
import Testing

@testable import EtcdManager
@testable import EtcdRecords

@Suite struct RegisterBoundsTests {
    private let registers: StoreRegisters

    init() {
        let store = MemoryStore()
        registers = StoreRegisters(layout: ClusterLayout(clusterName: "a.test"), etcdCluster: "main") { store }
    }

    @Test("a lease whose token would overflow is damaged, and is replaced", arguments: [Int.max, .min, .max - 1])
    func overflowingLease(token: Int) async throws {
        try await registers.write(LeaderLease(holder: "x", token: token, renewals: 0), to: .lease, replacing: nil)
        try await expectDamage(.lease, at: "etcd/main/lease.json")
        var leadership = Leadership(holder: "a")
        leadership.fence = 3
        for time in [Duration.zero, LeaderLease.length] { try await leadership.pursue(registers) { time } }
        #expect(leadership.token == 4)
    }

    @Test func anAddressWithASecondLineIsDamage() async throws {
        let report = MemberReport(
            machine: "m",
            address: "10.0.0.1 a\n10.0.0.2",
            clientURL: "https://a:2379",
            data: .good
        )
        try await registers.write(report, to: .report(of: "a"), replacing: nil)
        try await expectDamage(.report(of: "a"), at: "etcd/main/reports/a.json")
    }

    private func expectDamage<Value>(_ slot: Slot<Value>, at path: String) async throws {
        let held = try await registers.readReplaceable(slot)
        let version = try #require(held.version)
        await #expect(throws: RegisterError.damaged(path: path, version: version)) { try await registers.read(slot) }
    }
}
