// SPDX-License-Identifier: Apache-2.0
/// The disk space of the etcd cluster.
extension EtcdSite {
    /// Reclaims unused space in the databases, and disarms the quota alarm once there is space again.
    ///
    /// - Parameters:
    ///   - view: The cluster as this machine, its leader, last saw it.
    ///   - history: The same instance on every call.
    ///   - turn: Keeps a defragmentation apart from restarts.
    ///   - pauses: Called with the member that stops serving, and with `nil` once all serve again.
    /// - Throws: As ``SpaceKeeper/pass(_:)``.
    package func keepSpace(
        _ view: MembershipView,
        _ history: SpaceHistory,
        turn: DefragmentationTurn,
        pauses: @escaping @Sendable (String?) -> Void
    ) async throws {
        var keeper = SpaceKeeper(etcd: try await gateway(), history: history, growth: growth, now: now, pauses: pauses)
        keeper.turn = turn
        try await keeper.pass(view)
    }
}
