// SPDX-License-Identifier: Apache-2.0
import Core

/// Follows the health of this machine's member from pass to pass, and reports only what does not pass by itself.
struct MemberWatch: Sendable {
    /// How long a running etcd may fail to respond: elections take time, and so does starting with a large database.
    static let patience: Duration = .seconds(60)

    private var silentSince: Duration?
    /// Reported in its first wording: a report that changed with every byte would be written on every pass.
    private var told: Failure?

    /// Takes a pass into account.
    ///
    /// - Parameters:
    ///   - room: The space on the volume; `nil` if unknown.
    ///   - status: The response of the member's running etcd; `nil` if there was none.
    ///   - trouble: The messages to use.
    ///   - exits: The errors with which etcd has exited since it last served.
    ///   - now: A monotonic time.
    /// - Returns: The problem that an operator has to solve, if any.
    mutating func look(
        _ room: VolumeSpace?,
        _ status: EtcdStatus?,
        _ trouble: MemberProblem,
        exits: [String] = [],
        at now: Duration
    ) -> Failure? {
        let found: Failure?
        if let status, status.leader != 0 {
            silentSince = nil
            found = room.flatMap { shortage($0, status.databaseSizeInUse, trouble) }
        } else {
            let since = silentSince ?? now
            silentSince = since
            if status == nil, let room, room.isFull {
                found = trouble.full(room)
            } else if exits.count >= EtcdExits.loop, let error = exits.last {
                found = trouble.crashing(error)
            } else if now - since >= Self.patience {
                found = status == nil ? trouble.silent : trouble.leaderless
            } else {
                found = MemberReport.silences.contains(told?.code ?? "") ? nil : told
            }
        }
        if found?.code != told?.code { told = found }
        return told
    }

    /// Once reported, a shortage lasts until there is clearly more space, or it would come and go.
    private func shortage(_ room: VolumeSpace, _ used: Int64, _ trouble: MemberProblem) -> Failure? {
        let wanted = room.needed(for: used)
        if room.free < (told?.code == MemberProblem.low ? wanted + wanted / 4 : wanted) { return trouble.low(room) }
        let tenths = MemberReport.crowdedTenths - (told?.code == MemberProblem.crowded ? 1 : 0)
        return used > room.quota / 10 * tenths ? trouble.crowded(room, holding: used) : nil
    }
}
