// SPDX-License-Identifier: Apache-2.0

/// What a machine does instead of a pass while nothing changes. See <doc:0009-idle-control-planes>.
extension EtcdAgent {
    /// Whether this machine held the lease at its last pass, however long ago that was.
    public var led: Bool { leadership.token != nil }

    /// Ends an idle time, in which the leader has had no reason to renew its lease.
    public mutating func wake() { leadership.forgetSeen() }

    /// Whether this machine and the members themselves show no reason for a pass, provided that the store is unchanged.
    ///
    /// It decides nothing, so to the other machines an idle agent is the same as a paused one.
    public mutating func isIdle(_ spec: EtcdSpec) async -> Bool {
        // The pass reports what cannot be read.
        do { return try await findsNothingToDo(spec) } catch { return false }
    }

    private mutating func findsNothingToDo(_ spec: EtcdSpec) async throws -> Bool {
        guard let round = lastRound, round.spec == spec, round.record.operation == nil, warning == nil,
            round.reports[place.member]?.unhealthyPeers == nil, round.reports[place.member]?.isLeaderless == nil,
            Set(round.record.voters) == Set(spec.members)
        else { return false }
        let found = try await dependencies.host.look()
        guard found.process == .running(isCurrent: true), report(found, round.record).data == .good else {
            return false
        }
        try await dependencies.host.resolve(round.reports.mapValues(\.address))
        let view = await view(of: round)
        let room = try await dependencies.host.room()
        let command = try await dependencies.registers.readReplaceable(.command).value
        return view.healthyVoters == round.record.voters && !view.hasUnknownVoters
            && view.statuses.values.allSatisfy(\.errors.isEmpty)
            && watch.look(room, view.statuses[place.member], trouble(round), at: dependencies.now()) == nil
            && LeaderStep.next(view, spec: spec, command: command, token: round.record.fence, rules: rules) == nil
            && SpaceStep.next(view, isFull: false, mayPause: { _ in true }) == nil
    }
}
