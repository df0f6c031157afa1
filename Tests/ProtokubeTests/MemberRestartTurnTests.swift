// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import NodeTesting
import Testing

@testable import Protokube

/// Members of different etcd clusters restart one after another, but Kubernetes never keeps one from restarting.
struct MemberRestartTurnTests {
    private actor Member: EtcdSupervisor {
        private var state = MemberObservation.Process.running(isCurrent: false)

        func process() -> MemberObservation.Process { state }
        func ensureRunning(_ start: EtcdStart) { state = .running(isCurrent: true) }
        func stop() { state = .stopped }
    }

    private let lease = SharedLease()
    private let clock = SimulatedClock()
    private let background = SharedValue<@Sendable () async -> Void>()

    private func member(on machine: String) -> AddressReleasingEtcd {
        let turn = MemberRestartTurn(leases: lease, identity: machine, clock: clock) { background.value = $0 }
        return AddressReleasingEtcd(etcd: Member(), recess: AddressSuspension(), turn: turn)
    }

    private func restarts(_ member: AddressReleasingEtcd) async throws -> Bool {
        do {
            try await member.ensureRunning(EtcdStart(state: .existing, token: "t", member: "a", peers: [:]))
        } catch let failure as Failure {
            #expect(failure.code == "etcd-turn")
        }
        return try await member.process() == .running(isCurrent: true)
    }

    @Test(arguments: [0, 7, 3600]) func theNextWaitsForTheAPIServerOfTheFirst(recovery: Int) async throws {
        let next = member(on: "b")
        #expect(try await restarts(member(on: "a")))
        #expect(try await !restarts(next))
        lease.readiness.value = { [clock] in
            if clock.now.offset < .seconds(recovery) { throw NotServing(description: "500") }
        }
        await background.value?()
        #expect(clock.now.offset == .seconds(min(recovery, 30)))
        lease.readiness.value = nil
        #expect(try await restarts(next))
        #expect(lease.holder == "b")
    }

    @Test func theSecondMemberOfAMachineWaitsWhileItsAPIServerReconnects() async throws {
        let main = member(on: "a")
        let events = AddressReleasingEtcd(etcd: Member(), recess: main.recess, turn: main.turn)
        #expect(try await restarts(main))
        lease.readiness.value = { throw NotServing(description: "500") }
        #expect(try await !restarts(events))
        await background.value?()
        #expect(try await restarts(events))
    }

    @Test func theTurnOfADeadMachineExpiresForOneSuccessor() async throws {
        let others = [member(on: "b"), member(on: "c")]
        #expect(try await restarts(member(on: "a")))
        for seconds in [59, 1] {
            for other in others { #expect(try await !restarts(other)) }
            clock.advance(by: .seconds(seconds))
        }
        #expect(try await restarts(others[0]))
        #expect(try await !restarts(others[1]))
    }

    @Test(arguments: [false, true]) func aMachineThatServesNobodyNeedsNoTurn(isStopped: Bool) async throws {
        let next = member(on: "b")
        #expect(try await restarts(member(on: "a")))
        if isStopped {
            try await next.stop()
        } else {
            lease.readiness.value = { throw NotServing(description: "500") }
        }
        #expect(try await restarts(next))
        #expect(lease.holder == "a")
    }

    @Test(arguments: [false, true]) func aLeaseThatCannotBeWrittenDelaysForAMinuteAtMost(isFull: Bool) async throws {
        let member = member(on: "a")
        lease.refusal.value = isFull ? WritesRefused() : Failure(.transient, code: "forbidden", "403")
        #expect(try await restarts(member) == isFull)
        clock.advance(by: .seconds(60))
        #expect(try await restarts(member))
    }
}
