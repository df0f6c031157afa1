// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import Synchronization
import Testing

@testable import Discovery

struct EndpointFollowerTests {
    private final class Network: Route {
        struct State {
            var stored: Endpoints? = [:]
            var ready: Set<String> = []
            var led: [String] = []
            var reads = 0
            var checks = 0
        }

        let state = Mutex(State())

        let opened = AsyncStream.makeStream(of: Void.self)
        let cut = AsyncStream.makeStream(of: Void.self)

        func answers(_ address: String) -> Bool {
            state.withLock { state in
                state.checks += 1
                return state.ready.contains(address)
            }
        }
        func hold(_ address: String, opened: @escaping @Sendable () -> Void) async {
            opened()
            self.opened.continuation.yield()
            for await _ in cut.stream {}
        }
        func lead(to address: String, droppingConnections: Bool) {
            state.withLock { $0.led.append(address + (droppingConnections ? "!" : "")) }
        }
        var target: String? { state.withLock { $0.led.last?.replacing("!", with: "") } }
    }

    private let network = Network()
    private let signer = Signer()

    private func follower(
        knowing known: KnownEndpoints = KnownEndpoints(),
        address: String = "10.0.0.99"
    ) throws -> EndpointFollower {
        var setup = EndpointFollower.Setup(keys: try signer.keys)
        (setup.route, setup.address, setup.now) = (network, address, { Signer.start + 10 })
        setup.store = { [network] in
            try network.state.withLock { state in
                state.reads += 1
                guard let stored = state.stored else { throw CancellationError() }
                return stored
            }
        }
        return EndpointFollower(setup, knowing: known)
    }

    private func serve(_ hosts: [Int]) throws {
        let stored = try hosts.reduce(into: Endpoints()) { $0["m\($1)"] = try signer.record("m\($1)", $1, at: $1) }
        network.state.withLock { ($0.stored, $0.ready) = (stored, Set(stored.values.map(\.address))) }
    }

    /// Runs the loops through some simulated seconds.
    private func run(_ follower: EndpointFollower, _ seconds: Range<Int>) async {
        for half in seconds.lowerBound * 2..<seconds.upperBound * 2 {
            await follower.readStore(at: .milliseconds(half * 500))
            if half % 3 == 0 { await follower.check() }
        }
    }

    @Test func aHeldConnectionSparesChecksAndItsEndIsNoticedAtOnce() async throws {
        try serve([1, 2, 3])
        let follower = try follower()
        await run(follower, 0..<3)
        let first = try #require(network.target)
        async let holding = follower.hold()
        for await _ in network.opened.stream { break }
        network.state.withLock { $0.checks = 0 }
        await run(follower, 3..<63)
        #expect(network.state.withLock(\.checks) == 4)
        network.state.withLock { _ = $0.ready.remove(first) }
        network.cut.continuation.finish()
        #expect(await holding)
        await follower.check()
        #expect(network.target != first)
    }

    @Test func aSilentServerIsLeftAtTheNextCheckEvenWithoutTheStore() async throws {
        try serve([1, 2, 3])
        let follower = try follower()
        await run(follower, 0..<3)
        let first = try #require(network.target)
        network.state.withLock { (_, $0.stored) = ($0.ready.remove(first), nil) }
        await follower.check()
        #expect(network.target != first && network.state.withLock { $0.led.last?.hasSuffix("!") } == true)
    }

    @Test func theLastServerStaysWhileNoneAnswersAndItsSuccessorIsFoundSoon() async throws {
        try serve([1])
        let follower = try follower()
        await run(follower, 0..<3000)
        network.state.withLock { $0.ready = [] }
        await run(follower, 3000..<3300)
        #expect(network.target == "10.0.0.1")
        try serve([2])
        await run(follower, 3300..<3312)
        #expect(network.target == "10.0.0.2")
    }

    @Test func aStoreThatNamesOnlyDeadServersTakesNoLivingOneAway() async throws {
        try serve([2])
        let follower = try follower()
        await run(follower, 0..<3)
        try serve([1])
        network.state.withLock { $0.ready = ["10.0.0.2"] }
        await run(follower, 3..<700)
        #expect(network.target == "10.0.0.2")
    }

    @Test func aRebootNeedsNoCarrier() async throws {
        var known = KnownEndpoints()
        known.target = "10.0.0.7"
        try await follower(knowing: known).start()
        #expect(network.state.withLock { ($0.led, $0.reads) } == (["10.0.0.7"], 0))
    }

    @Test func aServerUsesItselfAndWorkersSpread() async throws {
        try serve([1, 2, 3])
        var chosen: [String?] = []
        for host in 1...30 {
            await run(try follower(address: "10.0.0.\(host)"), 0..<1)
            chosen.append(network.target)
        }
        #expect(chosen.prefix(3) == ["10.0.0.1", "10.0.0.2", "10.0.0.3"] && Set(chosen.dropFirst(3)).count == 3)
    }

    @Test func aServerReturnsToItself() async throws {
        try serve([1, 2])
        network.state.withLock { $0.ready = ["10.0.0.2"] }
        let follower = try follower(address: "10.0.0.1")
        await run(follower, 0..<3)
        #expect(network.target == "10.0.0.2")
        try serve([1, 2])
        await run(follower, 3..<40)
        #expect(network.state.withLock { $0.led.last } == "10.0.0.1")
    }

    /// With 60 for the head and 2 for its reports of drift, that leaves a worker below 70.
    @Test func aWorkerAtRestReadsTheRecordsSixTimesAnHour() async throws {
        try serve([1, 2, 3])
        let follower = try follower()
        await run(follower, 0..<3600)
        network.state.withLock { $0.reads = 0 }
        await run(follower, 3600..<7200)
        #expect(network.state.withLock { $0.reads } == 6)
    }
}
