// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
package import Specs
import StateStore
package import Update

/// What an operator has said about a takeover.
package struct TakeoverOptions: Sendable {
    /// The URL of kops' state store; only a new takeover needs it.
    package var source: String?
    /// Changes to the imported Cluster.
    package var edits: [FieldEdit] = []
    /// A directory with etcd's programs; `nil` to download them.
    package var etcdBinaries: String?
    package var expectedPlan: String?

    package init() {}
}

/// Takes a running cluster over from kops.
///
/// See <doc:0007-takeover>.
package struct ClusterTakeover {
    private let name: String
    private let options: TakeoverOptions
    private let repository: ClusterRepository
    private let world: any World
    /// `nil` before the takeover has begun.
    private let record: TakeoverRecord?

    package init(
        of name: String,
        options: TakeoverOptions,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws {
        (self.name, self.options, self.repository, self.world) = (name, options, repository, world)
        record = try await repository.takeover(of: name)?.record
        guard let record else { return }
        if let source = try options.source.map({ try world.store(at: $0).url }), source != record.source {
            throw CommandFailure(
                "\(name) in \(repository.store.url) comes from \(record.source)",
                remedy: "leave out --from"
            )
        }
    }

    /// Where it stands, and which commands may come next; `nil` before it has begun.
    package var standing: [String]? { record.map { standing(of: $0).lines } }

    private func standing(of record: TakeoverRecord) -> TakeoverStanding { TakeoverStanding(of: record, named: name) }

    /// Checks a cluster whose takeover has not begun, and only reads.
    package func plan() async throws -> TakeoverPlan {
        guard let source = options.source else {
            throw CommandFailure(
                "\(repository.store.url) has no takeover of \(name)",
                remedy: "to begin one, pass kops' state store with --from"
            )
        }
        var planner = TakeoverPlanner(
            try await KopsCluster(name, in: source, world),
            options: options,
            in: repository,
            world
        )
        let plan = try await planner.plan()
        if let digest = options.expectedPlan { try plan.require(digest: digest) }
        return plan
    }

    /// Begins the switch with a plan, or else goes on with it, and returns where the cluster stands afterwards.
    package func runSwitch(
        _ plan: TakeoverPlan?,
        progress: @escaping @Sendable (String) -> Void
    ) async throws -> [String] {
        if let record, record.abandonment != nil || record.step >= .switched { return standing(of: record).lines }
        if plan != nil {
            for line in try await repository.beginKeyring(of: name, now: world.now) { progress(line) }
            _ = try await repository.keyringPlace(of: name).create(now: world.now, requiresCodes: true)
            await repository.authenticated.keys.forget(name)
        }
        return try await journaled(beginning: plan?.record, progress) { journal in
            if journal.record.abandonment == nil {
                try await TakeoverSwitch(journal, etcdBinaries: options.etcdBinaries).run()
            }
            return standing(of: journal.record).lines
        }
    }

    /// What giving the cluster back would lose; throws if it is too late for that.
    package func lossOfAbandoning() async throws -> String {
        if try await hasOnlyLeftovers() { return "Only the last objects of the takeover are left to remove." }
        let record = try existing
        guard record.step <= .switched else {
            throw CommandFailure(
                reasons: ["\(name) cannot be given back after its commit"],
                details: standing(of: record).commands
            )
        }
        return try await TakeoverAbandonment.loss(
            of: record,
            TakeoverImport(name: name, repository: repository, world: world)
        )
    }

    /// Gives the cluster back, and returns what the operator has to know.
    package func abandon(progress: @escaping @Sendable (String) -> Void) async throws -> [String] {
        if try await hasOnlyLeftovers() {
            try await repository.forget(name)
            return []
        }
        return try await journaled(closing: false, progress) { journal in
            guard journal.record.step <= .switched else { throw CommandFailure("somebody else has committed \(name)") }
            return try await TakeoverAbandonment(journal: journal).run()
        }
    }

    /// The update of the commit, and what else that does; `nil` if it is done.
    package func commitPlan() async throws -> (plan: UpdatePlan, others: [String])? {
        guard try isUncommitted() else { return nil }
        let deleted = try existing.controllerNames
        let others = [
            "Will delete kops' controllers \(deleted.joined(separator: ", ")), and rename config in kops' store."
        ]
        return (try await TakeoverCommit.plan(of: name, in: repository, world, isPreview: true), others)
    }

    /// Commits, and returns a line for each thing that is left of kops; `nil` if it was committed before.
    package func commit(progress: @escaping @Sendable (String) -> Void) async throws -> [String]? {
        guard try isUncommitted() else { return nil }
        return try await journaled(progress) { journal in
            guard journal.record.abandonment == nil, let hold = journal.record.progress.hold else {
                throw CommandFailure("somebody else has ended the takeover")
            }
            return try await TakeoverCommit(journal: journal, hold: hold).run(expecting: options.expectedPlan)
        }
    }

    /// Whether a run was interrupted just before its first record, or just after it has removed that.
    private func hasOnlyLeftovers() async throws -> Bool {
        guard record == nil else { return false }
        let layout = ClusterLayout(clusterName: name)
        let keys = try await Set(repository.authenticated.base.contents(of: layout))
        return try !keys.isEmpty && keys.isSubset(of: [layout.keyring(), layout.rollout()])
    }

    private var existing: TakeoverRecord {
        get throws {
            guard let record else {
                throw CommandFailure(
                    "\(repository.store.url) has no takeover of \(name)",
                    remedy: "begin one with --from and --yes, or check --state"
                )
            }
            return record
        }
    }

    private func isUncommitted() throws -> Bool {
        let record = try existing
        guard record.step >= .switched, record.abandonment == nil else {
            throw CommandFailure(
                reasons: ["only a finished switch can be committed"],
                details: standing(of: record).lines
            )
        }
        return record.step < .committed
    }

    /// Runs work under the lease; every failure ends with where things stand.
    private func journaled<Value>(
        beginning first: TakeoverRecord? = nil,
        closing: Bool = true,
        _ progress: @escaping @Sendable (String) -> Void,
        _ work: (TakeoverJournal) async throws -> Value
    ) async throws -> Value {
        let journal = try await TakeoverJournal(of: name, beginning: first, in: repository, world, progress: progress)
        do {
            let value = try await work(journal)
            if closing { try await journal.close() }
            return value
        } catch {
            try? await journal.close()
            let lines = CommandFailure.lines(of: error)
            // Before the hold and after the way back, the store may lack the keys to ask with.
            let isAskable = journal.record.step >= .held && journal.record.abandonment != .done
            let state = standing(of: journal.record).lines(
                after: error,
                hasAPI: isAskable ? await journal.hasAPI() : nil
            )
            throw CommandFailure(reasons: Array(lines.prefix(1)), details: lines.dropFirst() + state)
        }
    }
}
