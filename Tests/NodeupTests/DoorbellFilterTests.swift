// SPDX-License-Identifier: Apache-2.0
import NodeTesting
import Testing
import Turns

@testable import Nodeup

struct DoorbellFilterTests {
    private var filter = DoorbellFilter { 0.5 }

    private func ring(_ generation: Int, machines: Int = 6) -> Doorbell {
        Doorbell(generation: generation, machines: machines)
    }

    @Test mutating func aRingIsAnsweredOnceAndAKnownGenerationNever() {
        filter.hear(ring(3), knowing: 3, at: .zero)
        #expect(!filter.isPending)
        filter.hear(ring(4), knowing: 3, at: .zero)
        #expect(filter.take(at: .milliseconds(999)) == nil)
        #expect(filter.take(at: .seconds(1)) == .generation(4))
        filter.hear(ring(4), knowing: 3, at: .seconds(2))
        #expect(!filter.isPending)
    }

    @Test mutating func aRingIsDroppedIfTheTimerWasFaster() {
        filter.hear(ring(4), knowing: 3, at: .zero)
        filter.hear(ring(4), knowing: 4, at: .milliseconds(500))
        #expect(filter.take(at: .seconds(5)) == nil)
    }

    @Test(arguments: Seeded.seeds(20)) func falseRingsCostOneReadAMinute(seed: UInt64) {
        var random = Seeded(seed)
        var filter = DoorbellFilter { 0 }
        var reads: [Duration] = []
        for tick in 0..<2400 {
            let now = Duration.milliseconds(250 * tick)
            let bell = ring(.random(in: -5...50, using: &random), machines: .random(in: -9...9999, using: &random))
            filter.hear(bell, knowing: 3, at: now)
            guard let reason = filter.take(at: now) else { continue }
            reads.append(now)
            filter.noteFalse(reason, at: now)
        }
        #expect(reads.count >= 9)
        #expect(zip(reads, reads.dropFirst()).allSatisfy { $1 - $0 >= .seconds(60) }, "\(reads)")
    }

    @Test mutating func aFalseRingDelaysNoCall() {
        filter.noteFalse(.generation(9), at: .zero)
        filter.hear(call: "a")
        #expect(filter.take(at: .seconds(1)) == .turn)
        filter.hear(call: "a")
        #expect(filter.take(at: .seconds(2)) == nil)
        filter.noteFalse(.turn, at: .seconds(2))
        filter.hear(call: "b")
        #expect(filter.take(at: .seconds(61)) == nil)
        #expect(filter.take(at: .seconds(62)) == .turn)
    }

    @Test func fiveThousandWorkersSpreadTheirReads() throws {
        var random = Seeded(1)
        var reads: [Int: Int] = [:]
        for _ in 0..<5000 {
            let share = Double.random(in: 0..<1, using: &random)
            var filter = DoorbellFilter { share }
            filter.hear(ring(4, machines: 5000), knowing: 3, at: .zero)
            let second = (1...20).first { filter.take(at: .seconds($0)) != nil }
            reads[try #require(second), default: 0] += 1
        }
        #expect(reads.values.allSatisfy { $0 < 320 }, "\(reads)")
    }
}
