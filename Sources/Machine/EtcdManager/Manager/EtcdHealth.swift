// SPDX-License-Identifier: Apache-2.0
import Core

/// An etcd cluster and this machine's member, as monitoring is told of them.
package struct EtcdHealth: Sendable {
    /// Whether each declared member votes and serves.
    package var members: [String: Bool]
    package var hasQuorum: Bool
    package var room: VolumeSpace?
    /// The bytes that this member's database uses; `nil` if it does not respond.
    package var used: Int64?

    /// The free space below which the member warns, in bytes.
    package var required: Int64? { room?.needed(for: used ?? 0) }
}

extension EtcdAgent {
    /// Asks the members, but not the store; `nil` until a pass has read the cluster's record.
    package func health() async -> EtcdHealth? {
        guard let round = lastKnownRound else { return nil }
        // On a copy, so that looking changes no decision.
        var observer = self
        let view = await observer.view(of: round)
        let healthy = view.healthyVoters
        return EtcdHealth(
            members: Dictionary(round.spec.members.map { ($0, healthy.contains($0)) }) { $1 },
            hasQuorum: healthy.count >= MembershipView.quorum(of: round.record.voters.count),
            room: await forHint { try await dependencies.host.room() },
            used: view.statuses[place.member]?.databaseSizeInUse
        )
    }
}
