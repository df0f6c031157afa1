// SPDX-License-Identifier: Apache-2.0
import Core

extension TaskGraph {
    /// Runs single tasks, and batches of tasks whose steps can be combined.
    struct Runner: Sendable {
        let graph: TaskGraph
        let writer: Writer
        let reader: Reader
        let options: ConvergeOptions
        let observer: (any ConvergeObserver)?
        let journal: (any ConvergeJournal)?
        let approved: Approval?
        let seeds: [UInt64]

        /// Runs one task, or several of one kind with combined steps.
        ///
        /// Each task of a batch then checks its own result; if the combined steps fail, each task is run on its own.
        func run(_ places: [Int]) async -> [(place: Int, report: TaskRecord)] {
            let records = places.map { _ in TaskProgress(start: options.now()) }
            var policy = options.retry
            if places.count > 1, let failure = await runTogether(places, records) {
                switch failure.kind {
                case .permanent: break
                // They have had their full retries together; a task that suffered from another's fault gets two
                // attempts of its own.
                case .transient: policy.attempts = min(2, policy.attempts)
                case .waiting: return await reportWaitTimeout(places, records, failure)
                }
            }
            var reports: [(place: Int, report: TaskRecord)] = []
            for (place, record) in zip(places, records) {
                reports.append((place, await run(place, record, policy)))
            }
            return reports
        }

        private func run(_ place: Int, _ record: TaskProgress, _ policy: RetryPolicy) async -> TaskRecord {
            var retrying = retrying(place, policy)
            var failure: Failure?
            do throws(Failure) {
                let task = graph.tasks[place]
                try await retrying.run { try await attempt(task, at: place, record) }
            } catch {
                failure = error
            }
            await record.count(retrying.attempts)
            return await report(place, failure, record)
        }

        private func runTogether(_ places: [Int], _ records: [TaskProgress]) async -> Failure? {
            var retrying = retrying(places[0], options.retry)
            var failure: Failure?
            do throws(Failure) {
                let first = graph.tasks[places[0]]
                try await retrying.run { try await attemptTogether(first, places, records) }
            } catch {
                failure = error
            }
            for record in records { await record.count(retrying.attempts) }
            return failure
        }

        /// Reports a batch that gave up waiting; tasks without changes had already converged.
        private func reportWaitTimeout(
            _ places: [Int],
            _ records: [TaskProgress],
            _ failure: Failure
        ) async -> [(place: Int, report: TaskRecord)] {
            var reports: [(place: Int, report: TaskRecord)] = []
            for (place, record) in zip(places, records) {
                let own = await record.changes.isEmpty ? nil : failure
                reports.append((place, await report(place, own, record)))
            }
            return reports
        }

        private func retrying(_ place: Int, _ policy: RetryPolicy) -> Retrying {
            let id = graph.tasks[place].id
            let (observer, journal) = (observer, journal)
            var retrying = Retrying(policy: policy, clock: options.clock, seed: seeds[place]) { failure in
                await journal?.waiting(id, because: failure)
                await observer?.taskWaiting(id, because: failure)
            }
            retrying.ownDeadline = { [deadline = options.retryDeadline] in deadline(id, $0) }
            return retrying
        }

        private func report(_ place: Int, _ failure: Failure?, _ record: TaskProgress) async -> TaskRecord {
            let changes = await record.changes
            let outcome: TaskRecord.Outcome = failure.map { .failed($0) } ?? (changes.isEmpty ? .converged : .changed)
            return TaskRecord(
                id: graph.tasks[place].id,
                outcome: outcome,
                changes: changes,
                attempts: await record.attempts,
                start: record.start,
                end: options.now()
            )
        }
    }
}

extension TaskGraph.Runner {
    /// Finds, plans and applies until nothing is left to do.
    ///
    /// An effect is applied only once per run; if it is planned again afterwards, the task fails.
    private func attempt<Kind: ConvergentTask<Reader, Writer>>(
        _ task: Kind,
        at place: Int,
        _ record: TaskProgress
    ) async throws {
        var changes: [Change] = []
        for pass in 1...Self.passLimit {
            let found = try await task.find(on: reader)
            let steps = try task.plan(from: found)
            guard !steps.isEmpty else { return }
            changes = steps.flatMap(\.changes)
            if pass > 1, let failure = task.lateFailure(found) {
                await record.withdraw(changes)
                throw failure
            }
            let vain = await record.repeated(in: changes)
            guard vain.isEmpty else { throw didNotConverge(task.id, vain) }
            try await announce(changes, of: place, creates: !task.exists(found), record)
            for step in steps {
                try Task.checkCancellation()
                try await WriteFence.check()
                try await task.apply(step, on: writer)
                await record.note(step.changes)
            }
        }
        throw didNotConverge(task.id, changes)
    }

    /// More passes than any task needs for effects that become visible only one after another.
    private static var passLimit: Int { 10 }

    private func didNotConverge(_ id: TaskID, _ vain: [Change]) -> Failure {
        Failure(
            .permanent,
            code: "did-not-converge",
            "\(id) was applied but is still not as declared: " + vain.map(\.remainder).joined(separator: "; "),
            hint: "declare the value that was found, or find out what reverts the change"
        )
    }

    private func attemptTogether<Kind: ConvergentTask<Reader, Writer>>(
        _ first: Kind,
        _ places: [Int],
        _ records: [TaskProgress]
    ) async throws {
        var all: [Kind.Step] = []
        var planned: [(record: TaskProgress, changes: [Change])] = []
        for (place, record) in zip(places, records) {
            guard let task = graph.tasks[place] as? Kind else { continue }
            let found = try await task.find(on: reader)
            let steps = try task.plan(from: found)
            let changes = steps.flatMap(\.changes)
            // An effect that did not last is reported as the task's own failure, once it runs alone.
            guard !steps.isEmpty, await record.repeated(in: changes).isEmpty else { continue }
            try await announce(changes, of: place, creates: !task.exists(found), record)
            planned.append((record, changes))
            all += steps
        }
        guard !all.isEmpty else { return }
        for step in Kind.merge(all) ?? all {
            try Task.checkCancellation()
            try await WriteFence.check()
            try await first.apply(step, on: writer)
            for (record, changes) in planned { await record.note(changes.filter { step.changes.contains($0) }) }
        }
    }

    /// Reports a task's imminent changes: checks their approval, writes the journal, and notifies the tasks that follow
    /// it.
    private func announce(_ changes: [Change], of place: Int, creates: Bool, _ record: TaskProgress) async throws {
        let id = graph.tasks[place].id
        try approved?.check(changes, of: id)
        await record.add(changes)
        try await journal?.intend(id, changes, creates: creates)
        for follower in graph.followers[place] {
            let task = graph.tasks[follower]
            try await note(id, task)
        }
    }

    private func note<Kind: ConvergentTask<Reader, Writer>>(_ id: TaskID, _ follower: Kind) async throws {
        try await follower.recordChange(of: id, on: writer)
    }
}
