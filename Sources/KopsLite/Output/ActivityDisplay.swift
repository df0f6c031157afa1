// SPDX-License-Identifier: Apache-2.0

import Core
import Synchronization

/// Says once what a command waits for, and on a terminal keeps the count of objects below its output.
final class ActivityDisplay: ActivityListener {
    private static let erasure = "\r\u{1B}[K"

    private let plain: Console
    private let said = Mutex<Set<String>>([])
    /// The last line of the terminal; empty if nothing is counted.
    private let status = Mutex("")

    init(on console: Console) { plain = console }

    /// The console to which the command has to write, so that its lines do not mix with the count.
    var console: Console {
        Console(
            rawOutput: { text in self.above { self.plain.rawOutput(text) } },
            rawError: { text in self.above { self.plain.rawError(text) } },
            isTerminal: plain.isTerminal
        )
    }

    func waiting(_ reason: String) {
        if said.withLock({ $0.insert(reason).inserted }) { console.note("waiting: \(reason)") }
    }

    func progress(_ count: (done: Int, total: Int)?) {
        guard plain.isTerminal else { return }
        status.withLock { status in
            status = count.map { "\($0.done) of \(Count.of($0.total, "object")) done" } ?? ""
            plain.rawOutput(Self.erasure + status)
        }
    }

    private func above(_ write: () -> Void) {
        status.withLock { status in
            guard !status.isEmpty else { return write() }
            plain.rawOutput(Self.erasure)
            write()
            plain.rawOutput(status)
        }
    }
}
