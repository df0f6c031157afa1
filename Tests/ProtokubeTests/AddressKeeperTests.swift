// SPDX-License-Identifier: Apache-2.0
import Core
import Logging
import NodeTesting
import Synchronization
import Testing

@testable import Protokube

/// A Lease and an interface that record what is done to them and fail on demand.
final class AddressBench: MachineLeases, AddressLink {
    struct State {
        var lease: MachineLease?
        var version = 0
        var isReady = true
        var isReachable = true
        /// Whether etcd takes a resignation.
        var hasLeader = true
        var linkFailure: Failure?
        var refusal: (any Error)?
        var deeds: [String] = []
        /// Changes to make at the n-th check, counting from 1.
        var script: [Int: @Sendable (inout State) -> Void] = [:]
        var looks = 0
        /// How long adding the address takes.
        var slowness: Duration = .zero
    }

    let state: Mutex<State>
    let clock = SimulatedClock()
    /// The check at which the test ends.
    private let last: Int
    private let running = Mutex<Task<Void, Never>?>(nil)

    init(_ last: Int, _ change: (inout State) -> Void = { _ in }) {
        self.last = last
        var state = State()
        change(&state)
        self.state = Mutex(state)
    }

    var deeds: [String] { state.withLock { $0.deeds } }

    func ready() throws {
        let (isReady, isReachable, isLast) = state.withLock { state in
            state.looks += 1
            if let change = state.script[state.looks] { change(&state) }
            return (state.isReady, state.isReachable, state.looks >= last)
        }
        if isLast {
            running.withLock { $0?.cancel() }
            throw CancellationError()
        }
        guard isReachable else { throw Failure(.transient, code: "timeout", "no answer") }
        guard isReady else { throw NotServing(description: "503") }
    }

    func read() -> MachineLease? { state.withLock { $0.lease } }

    func write(_ lease: MachineLease) throws -> MachineLease {
        try state.withLock { state in
            if let refusal = state.refusal { throw refusal }
            guard state.lease?.version == lease.version else { throw Failure(.transient, code: "conflict", "changed") }
            state.version += 1
            state.lease = lease
            state.lease?.version = "\(state.version)"
            state.deeds.append("lease \(lease.holder.isEmpty ? "nobody" : lease.holder)")
            return state.lease ?? lease
        }
    }

    func resign(_ known: MachineLease?, of holder: String) -> Bool {
        guard state.withLock({ $0.hasLeader }) else { return false }
        guard var lease = read(), lease.holder == holder else { return true }
        lease.holder = ""
        return (try? write(lease)) != nil
    }

    func hold(seconds: Int) throws {
        let slowness = try state.withLock { state in
            if let failure = state.linkFailure { throw failure }
            state.deeds.append("hold \(seconds)")
            return state.slowness
        }
        clock.advance(by: slowness)
    }

    func drop() { state.withLock { $0.deeds.append("drop") } }
    func announce() { state.withLock { $0.deeds.append("announce") } }

    var keeper: AddressKeeper {
        AddressKeeper(
            address: "10.0.0.254",
            identity: "cp-1",
            leases: self,
            link: self,
            clock: clock,
            log: Logger(label: "test", factory: { _ in SwiftLogNoOpLogHandler() })
        )
    }

    /// Runs a keeper until its last check.
    @discardableResult
    func run(_ other: AddressKeeper? = nil) async -> AddressKeeper {
        let keeper = other ?? keeper
        let task = running.withLock { running in
            running = Task { await keeper.run() }
            return running
        }
        await task?.value
        return keeper
    }
}

@Suite struct AddressKeeperTests {
    @Test("removes a leftover address, holds its own for less than others wait, and releases it before the Lease")
    func turn() async throws {
        let bench = AddressBench(4)
        let keeper = await bench.run()
        let look = ["lease cp-1", "hold 6", "announce"]
        #expect(bench.deeds == ["drop"] + look + look + look + ["drop", "lease nobody"])
        #expect(bench.clock.now.offset == .seconds(6), "every 2 s")
        try keeper.check()
    }

    @Test("an API server that is not ready loses the address at once, and the reason is reported")
    func unready() async {
        let bench = AddressBench(24) { $0.script = [2: { $0.isReady = false }] }
        let keeper = await bench.run()
        #expect(bench.deeds == ["drop", "lease cp-1", "hold 6", "announce", "drop", "lease nobody"])
        let failure = #expect(throws: Failure.self) { try keeper.check() }
        #expect(failure?.code == "api-address-unclaimed")
        #expect(failure?.chain.contains("503") == true)
    }

    @Test("a Lease that cannot be given back at once is given back as soon as possible")
    func election() async {
        let bench = AddressBench(8) { state in
            state.script = [2: { ($0.isReady, $0.hasLeader) = (false, false) }, 5: { $0.hasLeader = true }]
        }
        _ = await bench.run()
        #expect(bench.deeds == ["drop", "lease cp-1", "hold 6", "announce", "drop", "lease nobody"])
    }

    @Test("without an answer or a sound member the address stays until the tenure ends, and returns once there is one")
    func unreachable() async {
        let bench = AddressBench(20) { state in
            state.script = [2: { $0.isReachable = false }, 16: { $0.isReachable = true }]
        }
        _ = await bench.run()
        let first = Array(bench.deeds.prefix(5))
        #expect(first == ["drop", "lease cp-1", "hold 6", "announce", "drop"], "released within the tenure")
        #expect(bench.deeds.dropFirst(5).prefix(2) == ["lease nobody", "lease cp-1"], "others need not wait")
    }

    @Test("the address is released before an API server stops, and returns only afterwards")
    func recess() async throws {
        let bench = AddressBench(.max)
        let keeper = bench.keeper
        let task = Task { await keeper.run() }
        try await until { bench.deeds.contains("announce") }
        let holder = AddressSuspension.Holder()
        await keeper.recess.begin(for: holder)
        let deeds = bench.deeds
        #expect(deeds.suffix(2) == ["drop", "lease nobody"])
        keeper.recess.end(for: holder)
        try await until { bench.deeds.count > deeds.count }
        #expect(bench.deeds[deeds.count] == "lease cp-1")
        task.cancel()
        await task.value
        await keeper.recess.begin(for: holder)
    }

    @Test(arguments: 0...2, 1...2)
    func aCallerEndsOnlyItsOwnRecess(begins: Int, ends: Int) async {
        let recess = AddressSuspension()
        let holder = AddressSuspension.Holder()
        await recess.during {
            for _ in 0..<begins { await recess.begin(for: holder) }
            for _ in 0..<ends { recess.end(for: holder) }
            #expect(recess.isUnderWay)
        }
        #expect(!recess.isUnderWay)
    }

    @Test("the address is left to the machine that holds the Lease")
    func other() async throws {
        let bench = AddressBench(4) { $0.lease = MachineLease(holder: "cp-2", version: "other") }
        let keeper = await bench.run()
        #expect(bench.deeds == ["drop"])
        try keeper.check()
    }

    @Test("an address that was added late stays, but is not announced")
    func slow() async {
        let bench = AddressBench(2) { $0.slowness = .seconds(3) }
        _ = await bench.run()
        #expect(bench.deeds == ["drop", "lease cp-1", "hold 6", "drop", "lease nobody"])
    }

    @Test("a machine that cannot add the address reports it and leaves the address to others")
    func refused() async {
        let bench = AddressBench(2) { $0.linkFailure = Failure(.permanent, code: "permission-denied", "forbidden") }
        let keeper = await bench.run()
        let failure = #expect(throws: Failure.self) { try keeper.check() }
        #expect(failure?.chain.contains("forbidden") == true)
        #expect(bench.deeds == ["drop", "lease cp-1", "drop", "lease nobody"])
        #expect(bench.clock.now.offset == .seconds(10), "long enough for another machine to take over")
    }
}
