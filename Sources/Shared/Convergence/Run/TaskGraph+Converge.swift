// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

extension TaskGraph {
    /// Brings the target into the declared state.
    ///
    /// Each task is found, planned, applied and planned again; it has converged only once a plan is empty. An effect is
    /// applied at most once per run, and a difference that remains is the failure `did-not-converge`. Every change is
    /// in the journal before it is made. A task runs as soon as its dependencies have converged; a failure stops only
    /// the tasks that depend on it, and is returned in the report.
    public func converge(
        on writer: Writer,
        reader: Reader,
        options: ConvergeOptions = ConvergeOptions(),
        observer: (any ConvergeObserver)? = nil,
        journal: (any ConvergeJournal)? = nil
    ) async -> ConvergeReport {
        let started = options.now()
        // The system's generator costs a system call for each number.
        var source = options.random
        var random = SeededGenerator(seed: source.next())
        let runner = Runner(
            graph: self,
            writer: writer,
            reader: reader,
            options: options,
            observer: observer,
            journal: journal,
            approved: options.approved.map(Approval.init),
            seeds: tasks.map { _ in random.next() }
        )
        await observer?.runStarted(total: tasks.count)
        let reports = await schedule(runner)
        return ConvergeReport(tasks: reports, started: started, ended: options.now())
    }

    /// From this many ready tasks on, they are first checked together: running one alone costs more than most checks do.
    private static var waveSize: Int { 200 }

    private func schedule(_ runner: Runner) async -> [TaskRecord] {
        var schedule = Schedule(
            dependencies: dependencies,
            lanes: tasks.map(\.lane),
            mergers: tasks.map(Self.merger),
            deferring: ids.map(runner.options.isDeferred)
        )
        var reports = [TaskRecord?](repeating: nil, count: tasks.count)
        await withTaskGroup(of: [(place: Int, report: TaskRecord)].self) { group in
            var running = 0
            while true {
                while let wave = schedule.takeWave(ofAtLeast: Self.waveSize) {
                    for (place, report) in await runner.check(wave) {
                        guard let report else {
                            schedule.putBack(place)
                            continue
                        }
                        reports[place] = report
                        await runner.observer?.taskStarted(report.id)
                        await runner.journal?.ended(report)
                        await runner.observer?.taskFinished(report)
                        _ = schedule.finish(place, succeeded: true)
                    }
                }
                while running < runner.options.width, let batch = schedule.next() {
                    running += 1
                    for place in batch { await runner.observer?.taskStarted(tasks[place].id) }
                    group.addTask { await runner.run(batch) }
                }
                guard let finished = await group.next() else {
                    guard schedule.releaseDeferred() else { break }
                    // In a cancelled run, each task still reports that itself.
                    try? await runner.options.clock.sleep(for: runner.options.deferral)
                    continue
                }
                running -= 1
                for (place, report) in finished {
                    reports[place] = report
                    await runner.journal?.ended(report)
                    await runner.observer?.taskFinished(report)
                    for lost in schedule.finish(place, succeeded: report.failure == nil) {
                        let report = notReached(lost, because: place, at: runner.options.now())
                        reports[lost] = report
                        await runner.observer?.taskFinished(report)
                    }
                }
            }
        }
        return settled(reports)
    }

    /// The report of a run that was not started because of an earlier failure.
    package func unreached(because cause: TaskID, at time: Date) -> ConvergeReport {
        let records = ids.map { id in
            TaskRecord(id: id, outcome: .notReached(because: cause), changes: [], attempts: 0, start: time, end: time)
        }
        return ConvergeReport(tasks: records, started: time, ended: time)
    }

    private func notReached(_ place: Int, because cause: Int, at time: Date) -> TaskRecord {
        TaskRecord(
            id: tasks[place].id,
            outcome: .notReached(because: tasks[cause].id),
            changes: [],
            attempts: 0,
            start: time,
            end: time
        )
    }

    /// The records in order; tasks not reached are attributed to the first failure in order, not in time.
    private func settled(_ reports: [TaskRecord?]) -> [TaskRecord] {
        var blame = [Int?](repeating: nil, count: tasks.count)
        return reports.enumerated().compactMap { place, report in
            guard let report else { return nil }
            if report.failure != nil { blame[place] = place }
            guard case .notReached = report.outcome else { return report }
            blame[place] = dependencies[place].compactMap { blame[$0] }.min()
            return notReached(place, because: blame[place] ?? place, at: report.start)
        }
    }

    /// Identifies tasks whose steps can be combined; `nil` if this task's cannot.
    private static func merger(_ task: Item) -> ObjectIdentifier? {
        func of<Kind: ConvergentTask<Reader, Writer>>(_ task: Kind) -> ObjectIdentifier? {
            task.lane != nil && Kind.merge([]) != nil ? ObjectIdentifier(Kind.self) : nil
        }
        return of(task)
    }
}
