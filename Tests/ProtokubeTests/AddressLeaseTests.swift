// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import Logging
import NodeTesting
import Synchronization
import Testing

@testable import EtcdManager
@testable import Protokube

/// The address stays with a holder that is slow, and moves although the Lease cannot be written.
@Suite struct AddressLeaseTests {
    private final class Member: LocalMember {
        let leader = SharedValue<Bool>()
        private let pair = Mutex<EtcdKeyValue?>(nil)

        func hasLeader() -> Bool? { leader.value }
        func read(_ key: [UInt8]) -> EtcdKeyValue? { pair.withLock { $0 } }
        func replace(_ key: [UInt8], at revision: Int64, with value: [UInt8]) -> Int64? {
            pair.withLock { pair in
                guard pair?.modRevision ?? 0 == revision else { return nil }
                pair = EtcdKeyValue(key: key, value: value, createRevision: 1, modRevision: revision + 1)
                return revision + 1
            }
        }
    }

    /// An API server that answers each read only after some extensions of the address.
    private struct SlowReads: MachineLeases {
        let bench: AddressBench

        func ready() throws { try bench.ready() }
        func read() async throws -> MachineLease? {
            let before = bench.deeds.count
            if bench.deeds.contains("announce") {
                bench.clock.advance(by: .seconds(40))
                while bench.deeds.count < before + 3 {
                    try Task.checkCancellation()
                    await Task.yield()
                }
            }
            return bench.read()
        }
        func write(_ lease: MachineLease) throws -> MachineLease { try bench.write(lease) }
        func resign(_ known: MachineLease?, of holder: String) -> Bool { bench.resign(known, of: holder) }
    }

    private static let webhook = KubeError(code: 500, reason: "InternalError", message: "failed calling webhook")
    private let api = SharedLease()
    private let member = Member()

    private func lease() -> AddressLease {
        AddressLease(
            reader: api,
            writer: api,
            elsewhere: { [api] in api.read() },
            etcd: member,
            clock: SimulatedClock()
        )
    }

    @Test(arguments: [true, false]) func aRefusedWriteStillOrdersTheMachines(exists: Bool) async throws {
        if exists { _ = try api.write(MachineLease(holder: "a")) }
        api.refusal.value = Self.webhook
        var claim = try await lease().read() ?? MachineLease(holder: "")
        claim.holder = "b"
        let written = try await lease().write(claim)
        #expect(try await lease().read() == written && written.holder == "b")
        claim.holder = "c"
        await #expect(throws: KubeError.self, "the second claim is outdated") { try await lease().write(claim) }
        let renewed = try await lease().write(written)
        #expect(renewed.version != written.version)
        api.refusal.value = nil
        _ = try await lease().write(renewed)
        #expect(try await lease().read() == api.read() && api.holder == "b")
    }

    @Test(arguments: [
        (Bool?(true), "a", AddressLease.Standing.sound), (nil, "a", .unknown),
        (false, "a", .lost("its etcd member has no leader")),
        (true, "b", .lost("the Lease names b")),
    ])
    func onlyAnAnswerEndsTheTenure(hasLeader: Bool?, holder: String, standing: AddressLease.Standing) async throws {
        member.leader.value = hasLeader
        _ = try api.write(MachineLease(holder: holder))
        #expect(await lease().standing(of: "a") == standing)
    }

    @Test func aSoundHolderKeepsTheAddressThroughFailedRequests() async {
        let bench = AddressBench(200) { $0.script = [2: { $0.isReachable = false }] }
        var keeper = bench.keeper
        keeper.standing = { .sound }
        await bench.run(keeper)
        #expect(bench.clock.now.offset > .seconds(90))
        #expect(bench.deeds.count { $0 == "drop" } == 2, "at the start and at the end")
        #expect(bench.deeds.count { $0 == "hold 6" } > 150)
    }

    @Test func aHolderKeepsTheAddressWhileItsRenewalsAreRefused() async {
        let bench = AddressBench(30) { $0.script = [2: { $0.refusal = Self.webhook }] }
        _ = await bench.run()
        #expect(bench.deeds.count { $0 == "announce" } == 29 && bench.deeds.count { $0 == "drop" } == 2)
    }

    @Test func theAddressIsExtendedDuringASlowRead() async {
        let bench = AddressBench(3)
        let keeper = AddressKeeper(
            address: "10.0.0.254",
            identity: "cp-1",
            leases: SlowReads(bench: bench),
            link: bench,
            clock: bench.clock,
            log: bench.keeper.log,
            timing: .init(retry: .milliseconds(1)),
            standing: { .sound }
        )
        await bench.run(keeper)
        #expect(bench.deeds.count { $0 == "announce" } == 2 && bench.deeds.count { $0 == "drop" } == 2)
        #expect(bench.deeds.count { $0 == "hold 6" } >= 4)
    }

    @Test func aMachineThatIsSlowOrNotReadyGivesTheHolderLonger() {
        let held = MachineLease(holder: "other", version: "1")
        var election = AddressElection(identity: "me")
        #expect(election.read(held, at: .zero) == nil)
        #expect(election.read(held, at: .seconds(15), latency: .seconds(2)) == nil)
        #expect(election.read(held, at: .seconds(16), isReady: false) == nil)
        #expect(election.read(held, at: .seconds(20), isReady: false)?.holder == "me")
    }
}
