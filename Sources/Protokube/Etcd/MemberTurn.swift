// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import KubeAPI
import Turns

/// The control planes' turn, as etcd's members take it for restarts and defragmentations.
///
/// etcd's own record guards its quorum, and a restart may be what mends the API. So a turn that cannot even be asked
/// for delays a member only briefly.
struct MemberTurn: Sendable {
    /// How long a Lease that cannot be written delays a member while the API serves.
    private static let timeout = Duration.seconds(60)

    let etcdCluster: String
    let turn: ControlPlaneTurn
    let identity: String
    let address: String
    let now: @Sendable () -> Duration
    /// Whether the machine's generation waits for no turn.
    var isUrgent: @Sendable () async throws -> Bool = { false }
    let failingSince = SharedValue<Duration>()

    /// Takes the turn for a restart; ``TurnStep`` gives it back once the API server has its member again.
    ///
    /// - Throws: ``Failure`` `etcd-turn` (waiting).
    func takeForRestart() async throws {
        guard let reason = await obstacle(to: .etcd, on: identity, at: address, isUrgent: try await isUrgent()) else {
            return
        }
        throw Failure(
            .waiting,
            code: "etcd-turn",
            "\(identity) has not restarted etcd yet, because \(reason)",
            hint: "it goes on by itself once that is over"
        )
    }

    var defragmentation: DefragmentationTurn {
        var defragmentation = DefragmentationTurn()
        defragmentation.take = { await obstacle(to: .defragmentation, on: $0.machine, at: $0.address) == nil }
        // If this fails, the turn expires.
        defragmentation.giveBack = { try? await turn.giveBack(.defragmentation, on: $0.machine) }
        return defragmentation
    }

    private func obstacle(
        to purpose: Turn.Purpose,
        on machine: String,
        at address: String,
        isUrgent: Bool = false
    ) async -> String? {
        // A member that is down is for etcd's record to judge, which cannot mend it before this restart has ended.
        var turn = turn
        turn.survey = { [survey = turn.survey, etcdCluster] in
            try await survey().map { survey in
                let machines = survey.machines.filter { $0.serving.contains(.etcd(etcdCluster)) }
                return ControlPlaneSurvey(services: survey.services, machines: machines)
            }
        }
        do {
            let obstacle = try await turn.take(for: purpose, on: machine, at: address)
            failingSince.value = nil
            guard isUrgent else { return obstacle?.description }
            // etcd's record cannot know of a machine that is about to reboot or be deleted.
            guard case .taken = obstacle else { return nil }
            return try await turn.state().turns.contains(where: \.purpose.removesMachine) ? obstacle?.description : nil
        } catch {
            // A full etcd gets its larger quota from this very restart.
            if isUrgent || (error as? KubeError)?.isEtcdFull == true { return nil }
            guard await turn.api.answers(about: machine) else { return nil }
            let since = failingSince.value ?? now()
            let isOver = now() - since >= Self.timeout
            failingSince.value = isOver ? nil : since
            return isOver ? nil : "its turn cannot be taken: \(error)"
        }
    }
}
