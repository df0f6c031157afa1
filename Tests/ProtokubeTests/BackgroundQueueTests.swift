// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import Protokube

@Suite struct BackgroundQueueTests {
    @Test func whatIsAddedIsDoneInItsOrderBesideWhoAddsIt() async {
        let backgroundQueue = BackgroundQueue()
        let (numbers, number) = AsyncStream.makeStream(of: Int.self)
        for index in 0..<3 { backgroundQueue.add { number.yield(index) } }
        backgroundQueue.add { number.finish() }
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await backgroundQueue.run() }
            var found: [Int] = []
            for await number in numbers { found.append(number) }
            #expect(found == [0, 1, 2])
            group.cancelAll()
        }
    }
}
