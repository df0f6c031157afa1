// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeOS
import NodeTasks

/// Prints to standard error what a run is waiting for, once for each reason.
actor WaitPrinter: ConvergeObserver {
    private var said: [TaskID: String] = [:]

    func taskWaiting(_ id: TaskID, because failure: Failure) {
        guard said.updateValue(failure.chain, forKey: id) != failure.chain else { return }
        let remedy = failure.hint.map { "\nhint: \($0)" } ?? ""
        Console.error("nodeup: \(id) is waiting: \(failure.chain) [\(failure.code)]\(remedy)")
    }

    func taskFinished(_ record: TaskRecord) {}
}
