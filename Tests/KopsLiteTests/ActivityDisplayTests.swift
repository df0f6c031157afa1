// SPDX-License-Identifier: Apache-2.0
import Synchronization
import Testing

@testable import KopsLite

struct ActivityDisplayTests {
    @Test("a reason is said once, and only a terminal gets the count", arguments: [false, true])
    func display(isTerminal: Bool) {
        let written = Mutex("")
        @Sendable func write(_ text: String) { written.withLock { $0 += text } }
        let display = ActivityDisplay(on: Console(rawOutput: write, rawError: write, isTerminal: isTerminal))
        display.progress((1, 3))
        for _ in 1...2 { display.waiting("the disk is in use") }
        display.progress(nil)
        let text = written.withLock { $0 }
        #expect(text.contains("1 of 3 objects done") == isTerminal)
        // What is left on the screen once each erased line is gone.
        #expect(text.replacing(/[^\n]*\r\u{1B}\[K/, with: "") == "waiting: the disk is in use\n")
    }
}
