// SPDX-License-Identifier: Apache-2.0

extension TaskGraph.Runner {
    /// Looks at tasks without changing anything, several at a time.
    ///
    /// - Returns: For each task, in order, its record if it is as declared. An error is left to the task's own run.
    func check(_ places: [Int]) async -> [(place: Int, report: TaskRecord?)] {
        let size = (places.count + options.width - 1) / options.width
        return await withTaskGroup(of: [(place: Int, report: TaskRecord?)].self) { group in
            for first in stride(from: 0, to: places.count, by: size) {
                group.addTask {
                    var reports: [(place: Int, report: TaskRecord?)] = []
                    for place in places[first...].prefix(size) {
                        reports.append((place, await check(at: place)))
                    }
                    return reports
                }
            }
            var parts: [[(place: Int, report: TaskRecord?)]] = []
            for await part in group { parts.append(part) }
            return parts.sorted { $0[0].place < $1[0].place }.flatMap(\.self)
        }
    }

    private func check(at place: Int) async -> TaskRecord? {
        let task = graph.tasks[place]
        return await check(task)
    }

    private func check<Kind: ConvergentTask<Reader, Writer>>(_ task: Kind) async -> TaskRecord? {
        let start = options.now()
        do {
            guard !Task.isCancelled, try await task.plan(from: task.find(on: reader)).isEmpty else { return nil }
        } catch { return nil }
        return TaskRecord(id: task.id, outcome: .converged, changes: [], attempts: 1, start: start, end: options.now())
    }
}
