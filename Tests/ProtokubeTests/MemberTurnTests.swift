// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import KubeAPI
import NodeTesting
import Testing
import Turns

@testable import Protokube
@testable import TurnTesting

/// Members restart in the control planes' turn, but Kubernetes never keeps one from restarting.
struct MemberTurnTests {
    private struct Member: EtcdSupervisor {
        func process() -> MemberObservation.Process { .running(isCurrent: false) }
        func ensureRunning(_ start: EtcdStart) {}
        func stop() {}

        func checkStart() {}
        func checkInstalled() {}
    }

    private let api = FakeTurnAPI.controlPlanes()
    private let clock = SimulatedClock()

    private func turn(of machine: String) -> MemberTurn {
        MemberTurn(
            etcdCluster: "main",
            turn: api.turn,
            identity: machine,
            address: machine,
            now: clock.stopwatch()
        )
    }

    private func member(on machine: String, serves: Bool = true) -> AddressReleasingEtcd {
        AddressReleasingEtcd(etcd: Member(), recess: AddressSuspension(), turn: turn(of: machine)) { serves }
    }

    private func restarts(_ member: AddressReleasingEtcd) async throws -> Bool {
        do {
            try await member.admitRestart()
            return true
        } catch let failure as Failure {
            #expect(failure.code == "etcd-turn")
            return false
        }
    }

    @Test(arguments: [false, true]) func theNextWaitsForTheAPIServerOfTheFirst(hasRecovered: Bool) async throws {
        #expect(try await restarts(member(on: "a")))
        #expect(try await restarts(member(on: "a")), "its other member needs no second turn")
        let step = TurnStep(
            turn: api.turn,
            waves: WaveKeeper(turn: api.turn) { Set($0) },
            identity: "a",
            nodes: { [api] in api.allNodes },
            hasRecovered: { hasRecovered },
            reports: { #expect($0?.purposes == ["a restart of etcd"]) }
        )
        #expect(await code(step) == nil)
        #expect(try await restarts(member(on: "b")) == hasRecovered)
    }

    @Test func aMemberThatServesNobodyNeedsNoTurn() async throws {
        #expect(try await restarts(member(on: "a")))
        #expect(try await restarts(member(on: "b", serves: false)))
        #expect(api.holder == "a")
    }

    @Test(arguments: [true, false]) func aMemberThatHasYetToJoinHoldsUpNoRestart(hasJoined: Bool) async throws {
        let whole: Set<ControlPlaneSurvey.Service> = [.etcd("main"), .apiServer]
        let machines: [ControlPlaneSurvey.Machine] = ["a", "b", "c", "d"].map {
            .init(member: $0, address: $0, serving: $0 != "d" ? whole : hasJoined ? [.etcd("main")] : [])
        }
        var turn = api.turn
        turn.survey = { ControlPlaneSurvey(services: whole.sorted(), machines: machines) }
        let member = MemberTurn(etcdCluster: "main", turn: turn, identity: "a", address: "a") { .zero }
        let etcd = AddressReleasingEtcd(etcd: Member(), recess: AddressSuspension(), turn: member)
        #expect(try await restarts(etcd) != hasJoined)
    }

    @Test func withoutAnyAPIServerOnlyEtcdsRecordDecides() async throws {
        api.fail(with: FakeTurnAPI.outage)
        #expect(try await restarts(member(on: "a")))
    }

    @Test(arguments: [false, true]) func aLeaseThatCannotBeWrittenDelaysForAMinuteAtMost(isFull: Bool) async throws {
        let member = member(on: "a")
        let message = isFull ? "etcdserver: mvcc: database space exceeded" : "failed calling webhook"
        api.failWrites(with: KubeError(code: 500, reason: "InternalError", message: message))
        #expect(try await restarts(member) == isFull)
        clock.advance(by: .seconds(60))
        #expect(try await restarts(member))
    }

    @Test func aDefragmentationSharesTheTurn() async throws {
        let report = MemberReport(
            machine: "b",
            address: "b",
            clientURL: "",
            data: .good,
            incarnation: 1,
            epoch: 1,
            isRunning: true,
            isCurrent: true
        )
        let defragmentation = turn(of: "a").defragmentation
        #expect(await defragmentation.take(report))
        #expect(try await !restarts(member(on: "a")))
        await defragmentation.giveBack(report)
        #expect(try await restarts(member(on: "a")))
        #expect(await !defragmentation.take(report))
    }
}
