// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore
import Synchronization
import Testing

@testable import CommandTesting

/// A ticket works once, whichever answers are lost.
struct LostRedemptionTests {
    private static let outage = StoreError.unavailable(url: "s3://state", reason: "no answer")

    @Test func theWinnerWhoseAnswerWasLostHasWon() async throws {
        let bench = try await Bench.withMetal()
        let document = try await bench.exportJoin()
        let failures = Mutex(2)
        // The answer to the write is lost, and then that to the look after it.
        let store = HookedStore(
            base: bench.store,
            after: { request in
                try failures.withLock { left in
                    guard left == 1 || left == 2 && request.isChange else { return }
                    left -= 1
                    throw Self.outage
                }
            }
        )
        let ticket = try JoinTicket(of: document, in: store)
        await #expect(throws: Self.outage) { try await ticket.redeem() }
        _ = try await ticket.redeem()
        await #expect(throws: Failure.self) { try await ticket.redeem() }
    }

    @Test func aRivalsWriteIsNotTakenForOnesOwn() async throws {
        let bench = try await Bench.withMetal()
        let document = try await bench.exportJoin()
        let rivals = Mutex<[[UInt8]]>([])
        let rival = try JoinTicket(
            of: document,
            in: HookedStore(base: bench.store, after: { request in rivals.withLock { $0.append(request.bytes) } })
        )
        let store = HookedStore(
            base: bench.store,
            before: { request in
                guard request.isChange else { return }
                _ = try await rival.redeem()
                #expect(!rivals.withLock { $0 }.contains(request.bytes))
                throw Self.outage
            }
        )
        let ticket = try JoinTicket(of: document, in: store)
        await #expect(throws: Self.outage) { try await ticket.redeem() }
        let failure = await #expect(throws: Failure.self) { try await ticket.redeem() }
        #expect(failure?.code == "join-document-used")
    }
}
