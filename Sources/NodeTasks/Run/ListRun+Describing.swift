// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeProtocols

extension ListRun {
    /// Records what each object created by this list is now, and which of the others it needs.
    ///
    /// An object that has not changed keeps its trace, so that a run with nothing to do reads nothing twice.
    func describe(_ report: ConvergeReport, of graph: NodeTaskGraph, in record: inout OwnershipRecord) async throws {
        var created = [ByteString?](repeating: nil, count: graph.count)
        var needs = [Set<ByteString>](repeating: [], count: graph.count)
        for (place, result) in report.tasks.enumerated() {
            var needed: Set<ByteString> = []
            for earlier in graph.dependencies[place] {
                // What was there anyway may itself need something that was created.
                if let key = created[earlier] { needed.insert(key) } else { needed.formUnion(needs[earlier]) }
            }
            needs[place] = needed
            guard let key = keys[result.id].map({ ByteString($0) }), var mark = record.marks[key], mark.isCreated else {
                continue
            }
            created[place] = key
            mark.needs = needed.sorted()
            let isNew = mark.trace == nil && result.isAsDeclared
            if isNew || !result.changes.isEmpty, let task = graph.tasks[place] as? any TraceableTask {
                do {
                    mark.trace = try await task.trace(on: node)?.digest ?? mark.trace
                } catch  where !result.isAsDeclared {
                    // The report has this object's failure already.
                }
            }
            record.marks[key] = mark
        }
    }
}
