// SPDX-License-Identifier: Apache-2.0
import Foundation
import Synchronization

/// Lets a command clean up when it is told to stop.
enum Interruption {
    /// Runs `body`, and cancels it at the first signal; a second one ends the program at once.
    ///
    /// - Returns: What `body` has returned, and the signal if there was one.
    static func cancelling<Value: Sendable>(
        _ body: @escaping @Sendable () async -> Value
    ) async -> (value: Value, signal: Int32?) {
        let task = Task(operation: body)
        let received = Mutex<Int32?>(nil)
        let watches = [SIGINT, SIGTERM, SIGHUP].map { number in
            // Ignored by the process, so that only the dispatch source receives it (signal(7)).
            let former = signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(signal: number)
            // nohup has it ignored.
            let isWanted = number != SIGHUP || former == nil
            source.setEventHandler {
                guard isWanted else { return }
                if received.withLock({ exchange(&$0, with: number) }) != nil { _exit(128 + number) }
                task.cancel()
            }
            source.resume()
            return (number: number, former: former, source: source)
        }
        let value = await task.value
        for watch in watches {
            watch.source.cancel()
            signal(watch.number, watch.former)
        }
        return (value, received.withLock { $0 })
    }
}
