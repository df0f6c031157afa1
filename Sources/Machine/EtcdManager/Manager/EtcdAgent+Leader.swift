// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// What a machine does for the whole cluster while it holds the lease.
extension EtcdAgent {
    /// The result of a pass as leader; empty if another machine leads.
    struct LeaderResult: Sendable {
        /// The step that was taken.
        var step: String?
        /// The voters that are unhealthy.
        var silent: [String] = []
        /// Why a step was not taken: a problem of the cluster, not of this machine's member.
        var trouble: (text: String, hint: String?)?
    }

    /// Takes the next step, if this machine leads and there is one.
    ///
    /// - Throws: `CancellationError` only.
    mutating func lead(_ round: Round) async throws -> LeaderResult {
        do {
            return try await decide(round)
        } catch let error as CancellationError {
            throw error
        } catch let failure as Failure {
            return LeaderResult(trouble: (failure.message, failure.hint))
        } catch {
            return LeaderResult(trouble: ("\(error)", nil))
        }
    }

    private mutating func decide(_ round: Round) async throws -> LeaderResult {
        lastView = nil
        let earlier = restoreFailure.take()
        guard let token = leadership.token(at: dependencies.now()) else { return LeaderResult() }
        let view = await view(of: round)
        lastView = view
        leadership.note(hears: !view.statuses.isEmpty || needsNoAnswer(round), at: dependencies.now())
        if view.hasUnknownVoters, let outlook = try await recall(round.spec, replacing: round.version) {
            return LeaderResult(step: outlook.cluster)
        }
        let command = try await dependencies.registers.readReplaceable(.command).value
        let silent = view.record.voters.filter { !view.isHealthy($0) }
        guard
            let step = LeaderStep.next(
                view,
                spec: round.spec,
                command: command,
                token: token,
                rules: rules
            )
        else {
            var result = LeaderResult(silent: silent)
            if case .restore(let restore)? = view.record.operation, restore.founder == nil, restore.isTried != false {
                result.trouble = rules.objection(to: .startFromBackup(restore, view: view)).map { ($0, nil) }
            }
            return result
        }
        do {
            try await perform(step, view, round)
        } catch {
            guard case .beginRestore(let restore) = step, !(error is RegisterError) else { throw error }
            let failure =
                error as? Failure
                ?? Failure(
                    .transient,
                    code: "etcd-restore-delayed",
                    "the backup to restore cannot be tested",
                    hint: "this is retried automatically, and no member stops before the test has passed",
                    cause: error
                )
            if failure.code != PendingBackup.underWay {
                restoreFailure = (restore.id, AgentFailure(failure))
            } else if earlier?.command == restore.id {
                // It stays visible during the next attempt.
                restoreFailure = earlier
            }
            throw error
        }
        return LeaderResult(step: step.text, silent: silent)
    }

    /// Whether no answer is expected: there is no other machine, or no member is supposed to run.
    private func needsNoAnswer(_ round: Round) -> Bool { round.record.isRestoring || round.spec.members.count < 2 }

    /// Combines what the store says with what etcd says now.
    mutating func view(of round: Round) async -> MembershipView {
        var view = MembershipView(
            record: round.record,
            peerURLs: round.spec.peerURLs(of: round.spec.members + round.record.members.keys),
            release: round.spec.release,
            reports: round.reports
        )
        let names = round.record.members.keys.sorted().filter { view.reports[$0] != nil }
        let endpoints = names.compactMap { view.reports[$0]?.clientURL }
        let answers = await dependencies.etcd.statuses(of: endpoints)
        for (name, endpoint) in zip(names, endpoints) { view.statuses[name] = answers[endpoint] }
        if let endpoint = view.endpoint { view.listed = try? await dependencies.etcd.members(at: endpoint).members }
        view.stalled = stalls.look(view, at: dependencies.now())
        view.paused = paused
        return view
    }

    private mutating func perform(_ step: LeaderStep, _ view: MembershipView, _ round: Round) async throws {
        var step = step
        if case .beginRestore(let command) = step { step = try await tried(command, view) }
        if let changed = step.record(after: view.record, token: leadership.token(at: dependencies.now()) ?? 0) {
            if case .startFromBackup(let restore, _) = step { try rules.check(.startFromBackup(restore, view: view)) }
            if case .endRestore = step {
                guard let endpoint = view.endpoint else { return }
                try await dependencies.clearStale(endpoint)
            }
            try rules.check(.decide(token: leadership.token(at: dependencies.now()), record: view.record))
            return try await dependencies.registers.write(changed, to: .record, replacing: round.version)
        }
        guard let endpoint = view.endpoint else { return }
        switch step {
        case .addLearner(let member):
            try rules.check(.addLearner(member: member, view: view))
            try await call(view) { etcd in
                guard let url = view.peerURLs[member] else { return }
                _ = try await etcd.addLearner(peerURL: url, at: endpoint)
            }
        case .promote(let member):
            try rules.check(.promote(member: member, view: view))
            try await call(view) { etcd in
                guard let id = view.record.members[member]?.etcdID else { return }
                try await etcd.promote(id, at: endpoint)
            }
        case .remove(let member, let id):
            try await remove(member, id, view, round, endpoint)
        case .removeStray(let id):
            try await call(view) { try await $0.remove(id, at: endpoint) }
        default: break
        }
    }

    /// Tests the backup before any member stops for it, and backs up the current data.
    ///
    /// - Returns: The restore, or its refusal.
    private func tried(_ command: OperatorCommand, _ view: MembershipView) async throws -> LeaderStep {
        do {
            if let fault = try await dependencies.backups.fault(of: command.restore ?? "") {
                return .refuseRestore(command, AgentFailure(fault))
            }
            let (backup, commands) = (command.restore ?? "", view.record.commands)
            if let mismatch = try await dependencies.backups.mismatch(of: backup, with: command.digest, commands) {
                return .refuseRestore(command, AgentFailure(mismatch))
            }
        } catch let failure as Failure where failure.kind == .permanent {
            // If no member is healthy, nothing is lost by going on: the founder tests the backup before restoring it.
            guard view.healthyVoters.isEmpty else { return .refuseRestore(command, AgentFailure(failure)) }
        }
        try await keepLast(of: view, before: command)
        return .beginRestore(try await completed(command, view))
    }

    /// The restore of what a surviving member still has, rather than of an older backup, if the operator did not name one and
    /// the others are lost: as long as a quorum serves, the point of a restore is to go back.
    private func completed(_ command: OperatorCommand, _ view: MembershipView) async throws -> OperatorCommand {
        guard command.isNewest == true, view.endpoint == nil,
            let kept = try await dependencies.backups.taken(before: "restore \(command.restore ?? "")")
        else { return command }
        do {
            guard try await dependencies.backups.fault(of: kept) == nil else { return command }
        } catch let failure as Failure where failure.kind == .permanent {
            // A backup that cannot be tested on this machine must not hold up the restore of the one that was chosen.
            return command
        }
        var command = command
        command.restore = kept
        command.digest = try await dependencies.backups.digest(of: kept)
        return command
    }

    /// Backs up the data that a restore is about to discard, if a member still has it.
    ///
    /// The restore does not depend on this backup: nothing may be readable any more, and every volume keeps its old
    /// data next to the new.
    private func keepLast(of view: MembershipView, before command: OperatorCommand) async throws {
        guard let endpoint = view.endpoint ?? view.furthest else { return }
        do {
            try await dependencies.backups.take(before: "restore \(command.restore ?? "")", from: endpoint)
        } catch let error as CancellationError {
            throw error
        } catch let failure as Failure where failure.code == PendingBackup.underWay {
            throw failure
        } catch {}
    }

    private mutating func remove(
        _ member: String,
        _ id: UInt64,
        _ view: MembershipView,
        _ round: Round,
        _ endpoint: String
    ) async throws {
        // Checked first, so that no backup is taken for nothing.
        try rules.check(.removeNow(member: member, view: view, hasBackup: true))
        let hasBackup = !rules.allow(.removeNow(member: member, view: view, hasBackup: false))
        if hasBackup { try await dependencies.backups.take(before: "remove \(member)", from: endpoint) }
        // The backup took time, so check again who is healthy.
        let now = await self.view(of: round)
        try rules.check(.removeNow(member: member, view: now, hasBackup: hasBackup))
        try await call(view) { try await $0.remove(id, at: endpoint) }
    }

    /// Calls etcd as the leader; the next pass sees whether it worked.
    private func call(_ view: MembershipView, _ body: (any EtcdAPI) async throws -> Void) async throws {
        try rules.check(.decide(token: leadership.token(at: dependencies.now()), record: view.record))
        try await body(dependencies.etcd)
    }
}
