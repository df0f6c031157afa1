// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Synchronization
import Testing

@testable import EtcdManager
@testable import EtcdRecords

/// A new minor waits for a backup that it has served, and leaves a way back until it serves.
@Suite struct MinorUpgradeTests {
    private final class Trials: Sendable {
        let obstacle = Mutex<Failure?>(Failure(.waiting, code: PendingBackup.underWay, "it is being taken"))
        let asked = Mutex<[MinorUpgrade]>([])

        func rehearse(_ upgrade: MinorUpgrade) throws {
            asked.withLock { $0.append(upgrade) }
            if let failure = obstacle.withLock({ $0 }) { throw failure }
        }
    }

    private static let url = "https://10.0.0.1:2379"
    private let trials = Trials()
    private let spec = AgentScene.spec("3.6.16", ["a"])
    private let noRoom = Failure(.permanent, code: "backup-disk-full", "no space left on the disk")

    private func scene(_ process: MemberObservation.Process) async throws -> AgentScene {
        let scene = try await AgentScene(data: "3.5.30", cluster: "3.5.30", process: process)
        try await scene.change { $0.fence = 1 }
        try await scene.registers.write(
            MemberReport(machine: "m", address: "10.0.0.1", clientURL: Self.url, data: .good, incarnation: 1),
            to: .report(of: "a"),
            replacing: nil
        )
        return scene
    }

    private func agent(_ scene: AgentScene, serving release: String? = nil) -> EtcdAgent {
        let statuses: [String: EtcdStatus] = release.map { [Self.url: .of(1, leader: 1, release: $0)] } ?? [:]
        return scene.agent(etcd: ScriptedMembers(statuses: statuses)) { [trials] in try trials.rehearse($0) }
    }

    @Test func aLackOfRoomDelaysTheUpgradeAndSaysSo() async throws {
        let scene = try await scene(.running(isCurrent: false))
        var agent = agent(scene, serving: "3.5.30")
        let underWay = trials.obstacle.withLock { $0 }
        for (obstacle, warning) in [(underWay, nil), (noRoom, MinorUpgrade.delayed), (underWay, MinorUpgrade.delayed)] {
            trials.obstacle.withLock { $0 = obstacle }
            let outlook = try await agent.tick(spec)
            #expect(agent.warning?.code == warning && outlook.awaitsRestart && scene.acts.isEmpty)
        }
        #expect(agent.warning?.message.contains("no space left") == true)
        #expect(agent.warning?.hint.hasPrefix("make the volume larger") == true)
        #expect(try await scene.registers.read(.report(of: "a"))?.value.isUpgradeDelayed == true)
        trials.obstacle.withLock { $0 = nil }
        _ = try await agent.tick(spec)
        #expect(scene.acts.contains("start 3.6.16") && agent.warning == nil)
        #expect(trials.asked.withLock { $0.allSatisfy { $0.endpoint == Self.url } })
    }

    @Test func aRestoreDoesNotWaitForTheTrial() async throws {
        let scene = try await scene(.running(isCurrent: false))
        var agent = agent(scene, serving: "3.5.30")
        trials.obstacle.withLock { $0 = noRoom }
        _ = try await agent.tick(spec)
        try await scene.registers.write(OperatorCommand(id: "1", restore: "b"), to: .command, replacing: nil)
        _ = try await agent.tick(spec)
        #expect(try await scene.registers.read(.record)?.value.isRestoring == true)
    }

    @Test func aPatchReleaseIsNotTried() async throws {
        let scene = try await scene(.running(isCurrent: false))
        var agent = agent(scene, serving: "3.5.30")
        _ = try await agent.tick(AgentScene.spec("3.5.35", ["a"]))
        #expect(scene.acts.contains("start 3.5.35") && trials.asked.withLock { $0.isEmpty })
    }

    @Test(arguments: [true, false], ["3.6.16", "3.4.23"])
    func aStoppedMemberStartsWithWhatItRan(hasStore: Bool, declared: String) async throws {
        let scene = try await scene(.stopped)
        scene.keepFormerProgram()
        if !hasStore { scene.loseStore() }
        var agent = agent(scene)
        _ = try? await agent.tick(AgentScene.spec(declared, ["a"]))
        #expect(scene.acts == ["start 3.5.30"])
    }

    @Test func withoutThatProgramItsFilesAreBackedUp() async throws {
        let scene = try await scene(.stopped)
        var agent = agent(scene)
        _ = try await agent.tick(spec)
        #expect(!scene.isRunning && trials.asked.withLock { $0.count == 1 && $0[0].endpoint == nil })
        trials.obstacle.withLock { $0 = nil }
        _ = try await agent.tick(spec)
        #expect(scene.acts.contains("start 3.6.16"))
    }

    @Test func withoutTheStoreEitherItNamesTheReleaseThatStarts() async throws {
        let scene = try await scene(.stopped)
        scene.loseStore()
        var agent = agent(scene)
        do {
            _ = try await agent.tick(spec)
            Issue.record("the upgrade has not waited")
        } catch let failure as Failure {
            #expect(failure.hint?.hasSuffix("declare 3.5.30 again") == true && !scene.isRunning)
        }
        _ = try await agent.tick(AgentScene.spec("3.5.30", ["a"]))
        #expect(scene.isRunning)
    }

    @Test(arguments: [true, false]) func onlyAReleaseThatServesClosesTheWayBack(serves: Bool) async throws {
        let scene = try await scene(.stopped)
        trials.obstacle.withLock { $0 = nil }
        var first = agent(scene)
        _ = try await first.tick(spec)
        #expect(scene.note?.releases?.spansMinors == true)
        scene.outdateEtcd()
        var second = agent(scene, serving: serves ? "3.6.16" : nil)
        _ = try? await second.tick(AgentScene.spec("3.5.30", ["a"]))
        #expect(scene.acts.contains("start 3.5.30") == !serves)
    }

    @Test func onlyTheFirstMemberIsTriedAlsoIfItJoins() {
        let start = EtcdStart(state: .existing, token: "t", member: "a", peers: [:], release: "3.6.16")
        let old = ReleaseRange("3.5.30")
        #expect(MinorUpgrade(start, own: nil, others: [old], cluster: nil)?.former == "3.5.30")
        #expect(MinorUpgrade(start, own: old, others: [old, ReleaseRange("3.6.16")], cluster: "3.5.30") == nil)
        #expect(MinorUpgrade(start, own: nil, others: [], cluster: nil) == nil)
    }

    @Test func aDelayedMemberHoldsNoTurn() {
        var view = MembershipView.threeMembers("3.5.30", isCurrent: false)
        view.release = "3.6.16"
        view.reports["b"]?.isUpgradeDelayed = true
        let spec = AgentScene.spec("3.6.16", ["a", "b", "c"])
        #expect(LeaderStep.next(view, spec: spec, command: nil, token: 1) == .beginRestart(member: "c"))
        view.record.operation = .restart(member: "b")
        #expect(LeaderStep.next(view, spec: spec, command: nil, token: 1) == .endRestart(member: "b"))
    }

    @Test func anEarly37KeepsRunningAndGetsNewMembers() {
        let record = MembershipView.threeMembers("3.7.3").record
        for data in [ReleaseRange("3.7.0"), ReleaseRange("3.7.3"), nil] {
            #expect(SafetyRules.all.allow(.run(release: "3.7.3", member: "a", data: data, record: record)))
        }
    }
}
