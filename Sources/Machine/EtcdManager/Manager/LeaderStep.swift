// SPDX-License-Identifier: Apache-2.0
import Core
public import NodeAPI

/// The next thing a leader does: one change of the record, or one call to etcd.
public enum LeaderStep: Sendable, Equatable {
    /// Writes the leader's token to the record, which stops whatever an earlier leader was about to do.
    case takeOver
    /// Starts the restore that an operator commanded, possibly replacing one from which no member serves yet.
    case beginRestore(OperatorCommand)
    /// Leaves everything as it is, because the backup cannot be restored.
    case refuseRestore(OperatorCommand, AgentFailure)
    /// Abandons a restore that is still stopping members, as an operator commanded.
    case abandonRestore(OperatorCommand)
    /// Lets one member found the new cluster from the backup.
    case startFromBackup(Operation.Restore, founder: String)
    /// Ends a restore, because the new cluster is healthy.
    case endRestore(Operation.Restore)
    /// Records the founder as a voter, because it is healthy.
    case recordFounder(member: String, etcdID: UInt64)
    /// Starts adding a declared member from the machine that has its volume.
    case beginJoin(member: String, machine: String)
    /// Adds the member to etcd as a learner.
    case addLearner(member: String)
    /// Records the ID that etcd gave the learner.
    case recordLearner(member: String, etcdID: UInt64)
    /// Promotes the learner to a voter.
    case promote(member: String)
    /// Records the member as a voter.
    case recordVoter(member: String)
    /// Starts removing a member.
    case beginRemoval(member: String)
    /// Removes the member from etcd.
    case remove(member: String, etcdID: UInt64)
    /// Removes the member from the record.
    case recordRemoval(member: String)
    /// Removes a learner that is not in the record.
    case removeStray(etcdID: UInt64)
    /// Records the release that all voters have reached.
    case recordRelease(String)
    /// Gives a member its turn to restart.
    case beginRestart(member: String)
    /// Ends a member's turn to restart.
    case endRestart(member: String)

    /// The next step; `nil` if there is nothing to do, or if something else must happen first.
    public static func next(
        _ view: MembershipView,
        spec: EtcdSpec,
        command: OperatorCommand?,
        token: Int,
        rules: SafetyRules = .all
    ) -> LeaderStep? {
        let record = view.record
        if record.fence < token { return .takeOver }
        if let step = command.flatMap({ next($0, record) }) { return step }
        if case .restore(let restore)? = record.operation { return next(restore, view, rules) }
        if let founder = record.members.first(where: { $0.value.state == .founding })?.key {
            return recordFounder(founder, view)
        }
        // Also during an operation: a joining member is checked against the release that the others have reached.
        if let step = recordRelease(view) { return step }
        return switch record.operation {
        case .join(let member)?: next(joining: member, view, spec, rules)
        case .remove(let member, let etcdID)?: next(removing: member, etcdID, view)
        case .restart(let member)?: next(restarting: member, view, spec, rules)
        case .restore?, nil: begin(view, spec, rules)
        }
    }

    /// What a command still asks for; `nil` if it is begun, done, refused or outdated.
    package static func next(_ command: OperatorCommand, _ record: ClusterRecord) -> LeaderStep? {
        guard command.isOpen(in: record) else { return nil }
        return command.restore == nil ? .abandonRestore(command) : .beginRestore(command)
    }

    private static func recordFounder(_ founder: String, _ view: MembershipView) -> LeaderStep? {
        guard view.reports[founder]?.data == .good,
            view.reports[founder]?.incarnation == view.record.members[founder]?.incarnation,
            view.isHealthy(founder), let status = view.statuses[founder]
        else { return nil }
        return .recordFounder(member: founder, etcdID: status.memberID)
    }

    private static func next(
        _ restore: Operation.Restore,
        _ view: MembershipView,
        _ rules: SafetyRules
    ) -> LeaderStep? {
        if restore.isTried == false {
            guard restore.command != view.record.refusal?.command else { return nil }
            var command = OperatorCommand(id: restore.command, restore: restore.backup, lost: restore.lost)
            command.digest = restore.digest
            return .beginRestore(command)
        }
        if let founder = restore.founder {
            if view.record.members[founder]?.state == .voter { return .endRestore(restore) }
            return recordFounder(founder, view)
        }
        guard rules.allow(.startFromBackup(restore, view: view)) else { return nil }
        let stopped = view.reports.filter { $0.value.stoppedFor == restore.command }.keys.sorted()
        // A member said to be lost may still respond, but it is the last one to rely on.
        let founder = stopped.first { !restore.lost.contains($0) } ?? stopped.first
        return founder.map { .startFromBackup(restore, founder: $0) }
    }

    private static func next(
        joining member: String,
        _ view: MembershipView,
        _ spec: EtcdSpec,
        _ rules: SafetyRules
    ) -> LeaderStep? {
        guard let found = view.record.members[member] else { return nil }
        let listing = view.listing(of: member)
        let hasMoved = hasMoved(member, found, view)
        guard let id = found.etcdID else {
            if let listing, listing.isLearner { return .recordLearner(member: member, etcdID: listing.id) }
            // A lost member would wait for the joining one, which waits for all others to be healthy.
            let isHeldUp = view.listed != nil && listing == nil && replace(view, spec, rules) != nil
            guard spec.members.contains(member), !hasMoved, !isHeldUp else { return .recordRemoval(member: member) }
            let mayAdd = view.listed != nil && rules.allow(.addLearner(member: member, view: view))
            return mayAdd ? .addLearner(member: member) : nil
        }
        if let listing, !listing.isLearner { return .recordVoter(member: member) }
        let report = view.reports[member]
        let isGone = report?.incarnation == found.incarnation && report?.data == .lost
        if !spec.members.contains(member) || isGone || hasMoved || (view.listed != nil && listing == nil) {
            return .beginRemoval(member: member)
        }
        guard listing?.id == id, rules.allow(.promote(member: member, view: view)) else { return nil }
        return .promote(member: member)
    }

    /// Whether a joining member's volume moved to another machine before it was prepared.
    private static func hasMoved(_ member: String, _ found: MemberRecord, _ view: MembershipView) -> Bool {
        guard let machine = found.machine, let report = view.reports[member] else { return false }
        return report.machine != machine && report.incarnation != found.incarnation
    }

    private static func next(removing member: String, _ id: UInt64, _ view: MembershipView) -> LeaderStep? {
        guard let listed = view.listed else { return nil }
        return listed.contains { $0.id == id } ? .remove(member: member, etcdID: id) : .recordRemoval(member: member)
    }

    private static func next(
        restarting member: String,
        _ view: MembershipView,
        _ spec: EtcdSpec,
        _ rules: SafetyRules
    ) -> LeaderStep? {
        let report = view.reports[member]
        let isDone = view.isHealthy(member) && report?.isOnTrial != true || view.stalled.contains(member)
        if report?.isCurrent == true, report?.isRunning == true, isDone { return .endRestart(member: member) }
        // A member that has lost its data meanwhile is replaced instead, and one that is no longer wanted is removed.
        let isUnwanted = !spec.members.contains(member) && !view.isHealthy(member)
        if isLost(member, view) || isUnwanted, rules.allow(.remove(member: member, view: view, spec: spec)) {
            return .beginRemoval(member: member)
        }
        if report?.isUpgradeDelayed == true { return .endRestart(member: member) }
        // The turn is given back if the member is needed to keep a quorum: whatever troubles the others comes first.
        let isNeeded =
            report?.isCurrent == false && view.isHealthy(member)
            && !rules.allow(.restart(member: member, view: view))
        return isNeeded ? .endRestart(member: member) : nil
    }
}

/// What a leader starts when no operation is under way, most important first.
extension LeaderStep {
    static func begin(_ view: MembershipView, _ spec: EtcdSpec, _ rules: SafetyRules) -> LeaderStep? {
        view.strays.first.map { .removeStray(etcdID: $0.id) } ?? replace(view, spec, rules) ?? restart(view, rules)
            ?? grow(view, spec, rules) ?? shrink(view, spec, rules)
    }

    /// The release that the whole cluster has reached, which is the oldest among its members, as in etcd itself.
    ///
    /// Patch releases may go back, minors may not.
    static func recordRelease(_ view: MembershipView) -> LeaderStep? {
        let releases = view.healthyVoters.compactMap { view.statuses[$0]?.version }
        let versions = releases.compactMap { release in EtcdVersion(reported: release).map { ($0, release) } }
        guard versions.count == view.record.voters.count, let (oldest, release) = versions.min(by: { $0.0 < $1.0 }),
            release != view.record.release
        else { return nil }
        if let known = view.record.release.flatMap(EtcdVersion.init(reported:)),
            (known.major, known.minor) > (oldest.major, oldest.minor)
        {
            return nil
        }
        return .recordRelease(release)
    }

    /// Removes a member whose data is gone, while the others are healthy.
    static func replace(_ view: MembershipView, _ spec: EtcdSpec, _ rules: SafetyRules) -> LeaderStep? {
        view.record.voters
            .first { isLost($0, view) && rules.allow(.remove(member: $0, view: view, spec: spec)) }
            .map { .beginRemoval(member: $0) }
    }

    /// Whether a member's machine reports that its data is gone.
    static func isLost(_ member: String, _ view: MembershipView) -> Bool { view.reports[member]?.hasNothing == true }

    /// Members that need a restart take turns: unhealthy ones first, etcd's leader last.
    private static func restart(_ view: MembershipView, _ rules: SafetyRules) -> LeaderStep? {
        guard view.record.members.count > 1 else { return nil }
        let owing = view.record.voters.filter { view.reports[$0]?.isCurrent == false && view.isReached($0) }
            .filter { view.reports[$0]?.isUpgradeDelayed != true }
        let silent = owing.filter { !view.isHealthy($0) }
        let leads = owing.filter { view.statuses[$0].map { $0.leader == $0.memberID } == true }
        return (silent + owing.filter { !silent.contains($0) && !leads.contains($0) } + leads)
            .first { rules.allow(.restart(member: $0, view: view.during(.restart(member: $0)))) }
            .map { .beginRestart(member: $0) }
    }

    /// Adds a declared member whose machine is ready.
    private static func grow(_ view: MembershipView, _ spec: EtcdSpec, _ rules: SafetyRules) -> LeaderStep? {
        spec.members
            .first { name in
                guard view.record.members[name] == nil, let report = view.reports[name] else { return false }
                return !report.isRunning && report.data != .foreign
                    && rules.allow(.addLearner(member: name, view: view))
            }
            .flatMap { name in view.reports[name].map { .beginJoin(member: name, machine: $0.machine) } }
    }

    /// Removes a member that is no longer declared, unhealthy ones first.
    private static func shrink(_ view: MembershipView, _ spec: EtcdSpec, _ rules: SafetyRules) -> LeaderStep? {
        let surplus = view.record.voters.filter { !spec.members.contains($0) }
        return (surplus.filter { !view.isHealthy($0) } + surplus)
            .first { rules.allow(.remove(member: $0, view: view, spec: spec)) }
            .map { .beginRemoval(member: $0) }
    }
}

extension LeaderStep {
    /// The record after a step that only changes the record; `nil` for a step that calls etcd.
    func record(after record: ClusterRecord, token: Int) -> ClusterRecord? {
        var record = record
        record.fence = token
        switch self {
        case .takeOver: break
        case .beginRestore(let command):
            guard let backup = command.restore else { return nil }
            var restore = Operation.Restore(command: command.id, backup: backup, lost: command.lost)
            restore.digest = command.digest
            restore.served = record.epoch
            if case .restore(let before)? = record.operation { restore.served = before.served }
            record.operation = .restore(restore)
            record.refusal = nil
            record.commandNumber = command.number
        case .refuseRestore(let command, let reason):
            guard let backup = command.restore else { return nil }
            (record.lastCommand, record.commandNumber) = (command.id, command.number)
            record.refusal = RestoreRefusal(command: command.id, backup: backup, reason: reason)
            // A record that was rebuilt for a restore has nothing to fall back on, so it waits for another command.
            if case .restore(var restore)? = record.operation, restore.isTried == false {
                (restore.command, restore.backup, restore.digest) = (command.id, backup, command.digest)
                record.operation = .restore(restore)
            }
        case .abandonRestore(let command):
            (record.lastCommand, record.commandNumber) = (command.id, command.number)
            if case .restore(let restore)? = record.operation, restore.founder == nil, restore.served == record.epoch,
                !record.isRebuilt
            {
                record.operation = nil
            }
        case .startFromBackup(var restore, let founder):
            restore.founder = founder
            record.epoch += 1
            // The backup may come from an older release than the data it replaces.
            record.release = nil
            let incarnation = record.nextIncarnation()
            record.members = [founder: MemberRecord(incarnation: incarnation, state: .founding)]
            record.operation = .restore(restore)
        case .endRestore(let restore):
            record.operation = nil
            record.lastCommand = restore.command
            record.origin = ClusterRecord.Origin(backup: restore.backup, epoch: record.epoch)
        case .recordFounder(let member, let etcdID):
            record.members[member]?.etcdID = etcdID
            record.members[member]?.state = .voter
        case .beginJoin(let member, let machine):
            let incarnation = record.nextIncarnation()
            record.members[member] = MemberRecord(incarnation: incarnation, state: .joining, machine: machine)
            record.operation = .join(member: member)
        case .recordLearner(let member, let etcdID):
            record.members[member]?.etcdID = etcdID
        case .recordVoter(let member):
            record.members[member]?.state = .voter
            record.members[member]?.machine = nil
            record.operation = nil
        case .beginRemoval(let member):
            guard let etcdID = record.members[member]?.etcdID else { return nil }
            record.operation = .remove(member: member, etcdID: etcdID)
        case .recordRemoval(let member):
            record.members[member] = nil
            record.operation = nil
        case .recordRelease(let release): record.release = release
        case .beginRestart(let member):
            record.operation = .restart(member: member)
        case .endRestart:
            record.operation = nil
        case .addLearner, .promote, .remove, .removeStray: return nil
        }
        return record
    }

    /// What the step is waiting for, such as `member b to be promoted`.
    var text: String {
        switch self {
        case .takeOver: "the new leader to take over"
        case .beginRestore(let command): "backup \(command.restore ?? "") to be restored"
        case .refuseRestore(let command, _): "the restore of backup \(command.restore ?? "") to be refused"
        case .abandonRestore: "the restore to be abandoned"
        case .startFromBackup(_, let founder): "member \(founder) to start from the backup"
        case .endRestore: "the restore to finish"
        case .recordFounder(let member, _): "member \(member) to be recorded"
        case .beginJoin(let member, _), .addLearner(let member): "member \(member) to join"
        case .recordLearner(let member, _), .promote(let member), .recordVoter(let member):
            "member \(member) to be promoted"
        case .beginRemoval(let member), .remove(let member, _), .recordRemoval(let member):
            "member \(member) to be removed"
        case .removeStray: "a leftover learner to be removed"
        case .recordRelease(let release): "etcd \(release) to be recorded"
        case .beginRestart(let member), .endRestart(let member): "member \(member) to restart"
        }
    }
}
