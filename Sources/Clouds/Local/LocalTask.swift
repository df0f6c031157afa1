// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core

/// A task that changes this host as a cloud.
protocol LocalTask: ConvergentTask where Reader == LocalHostReader, Writer == LocalHost, Step: LocalStep {
    /// The kind in plans: `network`, `volume` or `machine`.
    var kind: String { get }
    var name: String { get }
}

extension LocalTask {
    var id: TaskID { TaskID("\(kind):\(name)") }
}

/// A step that knows the kind of change to the whole object.
protocol LocalStep: PlannedStep {
    var action: ResourceChange.Action { get }
}

extension ResourceChange {
    fileprivate var lines: [String] { details.map { "\(resource): \($0)" } }
}

/// Runs tasks, and reports their plan as cloud changes.
enum LocalRunner {
    /// Applies the tasks.
    ///
    /// If a task fails, only the tasks that depend on it are skipped; the first failure in order is thrown. Without
    /// `approved`, every change is allowed.
    static func converge(
        _ tasks: [any LocalTask],
        on host: LocalHost,
        approved: [ResourceChange]? = nil,
        progress: (ResourceChange) -> Void
    ) async throws {
        let graph = try TaskGraph<LocalHostReader, LocalHost>(declared: tasks.map { item($0) })
        let planned = try await changes(tasks, on: host.reader)
        let allowed = approved.map { Set($0.flatMap(\.lines)) }
        // Making fewer changes than approved is fine.
        if let allowed, let other = planned.values.sorted().flatMap(\.lines).first(where: { !allowed.contains($0) }) {
            throw Failure(
                .permanent,
                code: "plan-outdated",
                "the cloud now needs a change that is not in the plan: \(other)",
                hint: "something has changed since the plan was made; run the command again"
            )
        }
        let (started, continuation) = AsyncStream.makeStream(of: TaskID.self)
        // Temporary conflicts, such as two processes that want the same loop device, are resolved quickly or not at
        // all.
        let options = ConvergeOptions(retry: RetryPolicy(attempts: 3, cap: .seconds(2)), clock: host.clock)
        @Sendable func run() async -> ConvergeReport {
            defer { continuation.finish() }
            let observer = StartObserver(started: continuation)
            return await graph.converge(on: host, reader: host.reader, options: options, observer: observer)
        }
        // In a separate task, since `progress` must be called from this one.
        async let report = run()
        for await id in started {
            if let change = planned[id] { progress(change) }
        }
        if let failure = await report.rootFailures.first?.failure { throw failure }
    }

    static func changes(_ tasks: [any LocalTask], on host: LocalHostReader) async throws -> [TaskID: ResourceChange] {
        var changes: [TaskID: ResourceChange] = [:]
        for task in tasks { changes[task.id] = try await change(task, on: host) }
        return changes
    }

    private static func change(_ task: some LocalTask, on host: LocalHostReader) async throws -> ResourceChange? {
        let steps = try await task.plan(from: task.find(on: host))
        guard let first = steps.first else { return nil }
        return ResourceChange(first.action, task.kind, task.name, details: steps.map(\.change.description))
    }

    /// Lets the compiler see the task's generic parameters.
    private static func item(_ task: some LocalTask) -> any ConvergentTask<LocalHostReader, LocalHost> { task }
}

private struct StartObserver: ConvergeObserver {
    let started: AsyncStream<TaskID>.Continuation

    func taskStarted(_ id: TaskID) async { started.yield(id) }
    func taskFinished(_ record: TaskRecord) async {}
}
