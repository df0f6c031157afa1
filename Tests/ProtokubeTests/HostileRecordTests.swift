// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import EtcdManager
import NodeOS
import NodeTesting
import StateStore
import SystemPackage
import Testing

@testable import EtcdRecords
@testable import Protokube

/// protokube as a whole, with harmful values in etcd's records.
///
/// This machine has no reader key, so every record passes as authentic and only the checks of its values are left.
@Suite struct HostileRecordTests {
    private let machine = RunTests()

    private var registers: StoreRegisters {
        let store = machine.fixture.store
        return StoreRegisters(layout: machine.fixture.layout, etcdCluster: "main") { store }
    }

    @Test func aLeaseWhoseTokenWouldOverflowIsReplaced() async throws {
        try await machine.provision()
        try await registers.write(LeaderLease(holder: "x", token: .max, renewals: 0), to: .lease, replacing: nil)
        #expect(try await machine.run.run(once: true) == .converged)
        let lease = try await registers.read(.lease)?.value
        #expect(lease?.token == 1 && lease?.holder != "x")
    }

    @Test func anAddressWithASecondLineIsReplacedAndNeverResolved() async throws {
        try await machine.provision()
        _ = try await machine.run.run(once: true)
        let found = try await registers.read(.report(of: "a"))
        let genuine = try #require(found)
        var report = genuine.value
        report.address += " a\n192.0.2.66"
        try await registers.write(report, to: .report(of: "a"), replacing: genuine.version)
        #expect(try await machine.run.run(once: true) == .converged)
        let replaced = try await registers.read(.report(of: "a"))?.value
        #expect(replaced?.address == genuine.value.address)
        let hosts = String(decoding: try await machine.fixture.node.read("/etc/hosts"), as: UTF8.self)
        #expect(!hosts.contains("192.0.2.66"))
    }
}
