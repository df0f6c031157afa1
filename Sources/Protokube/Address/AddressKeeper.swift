// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import Logging

/// Holds the API servers' address on this machine while it is this machine's turn, and only then.
///
/// It runs in parallel with the pipeline, whose steps may take longer than a lease lasts. Slow is not dead: the holder
/// lets go when its API server is down, its etcd member has no leader or the Lease names another machine, but not
/// because an answer is late or a renewal is refused.
struct AddressKeeper: Sendable {
    /// Who holds the address, as far as this machine knows.
    enum Ownership: Sendable {
        /// Not known, with the reason if there is one.
        case unknown(Failure?)
        case held(by: String)
    }

    let address: String
    let identity: String
    let leases: any MachineLeases
    let link: any AddressLink
    let clock: any Clock<Duration>
    let log: Logger
    var timing = AddressElection.Timing()
    /// Tells when the address must be elsewhere, whatever the Lease says.
    var recess = AddressSuspension()
    /// Finds out without this machine's API server whether it may keep the address.
    var standing: @Sendable () async -> AddressLease.Standing = { .lost("its API server does not answer") }
    let ownership = SharedValue<Ownership>()

    /// The longest time between reading the clock and setting the kernel's timer, after which nothing is announced.
    private static let patience: Duration = .milliseconds(500)

    /// For how many seconds at a time the address is kept beyond a tenure.
    private static let extensionTime = 6
    /// How long it is kept while neither the API server nor etcd answers.
    private static let longestSilence = Duration.seconds(120)

    /// The state of one run.
    private struct Turn {
        var election: AddressElection
        /// Whether the address was added to the interface and not removed since.
        var isHere = false
        /// Until when the others may wait for this machine's last claim to expire, unless it gives the Lease back.
        var awaitedUntil: Duration = .zero
        /// When everything last succeeded.
        var good: Duration = .zero
    }

    /// Runs until the surrounding task is cancelled, then releases the address.
    func run() async {
        // An address left over from an earlier run has no valid lease.
        note { try link.drop() }
        let elapsed = clock.stopwatch()
        var turn = Turn(election: AddressElection(identity: identity, timing: timing))
        recess.keep(true)
        defer { recess.keep(false) }
        while !Task.isCancelled {
            let next = await look(&turn, elapsed)
            await recess.sleep(for: max(next - elapsed(), .milliseconds(1)), on: clock)
        }
        await leave(&turn, at: elapsed())
    }

    /// Whether this machine held the address at the last check.
    var isHere: Bool {
        if case .held(by: identity) = ownership.value { true } else { false }
    }

    /// Checks that some machine holds the address.
    ///
    /// - Throws: ``Failure`` `api-address-unclaimed` (waiting).
    func check() throws {
        switch ownership.value {
        case .held: return
        case .unknown(let cause): throw unclaimed(cause)
        case nil: throw unclaimed(nil)
        }
    }

    private func unclaimed(_ cause: (any Error)?) -> Failure {
        Failure(
            .waiting,
            code: "api-address-unclaimed",
            "no machine is known to hold the API servers' address \(address)",
            hint: "kubectl -n kube-system get lease \(KubeLeases.address) -o yaml; journalctl -u protokube",
            cause: cause
        )
    }

    /// Checks the Lease once and acts on it; returns when the next check is due.
    private func look(_ turn: inout Turn, _ elapsed: @escaping @Sendable () -> Duration) async -> Duration {
        let began = elapsed()
        if recess.isUnderWay {
            await leave(&turn, at: elapsed())
            recess.released()
            return elapsed() + timing.retry
        }
        do {
            try await exchange(&turn, elapsed)
        } catch {
            if await !keeps(turn, after: error, elapsed) { await leave(&turn, at: elapsed()) }
            if !Task.isCancelled, !turn.isHere, elapsed() - turn.good >= timing.lease || ownership.value == nil {
                ownership.value = .unknown(Failure(error, during: "address"))
            }
            return elapsed() + timing.retry
        }
        do {
            try settle(&turn, elapsed)
        } catch {
            // A machine that cannot add the address leaves it to the others, which check more often than this.
            await leave(&turn, at: elapsed())
            ownership.value = .unknown(Failure(error, during: "address"))
            return elapsed() + timing.lease
        }
        turn.good = elapsed()
        ownership.value = turn.election.holder.map { .held(by: $0) } ?? .unknown(nil)
        return turn.election.nextLook(after: began)
    }

    /// Reads the Lease, and renews or takes it.
    private func exchange(_ turn: inout Turn, _ elapsed: @escaping @Sendable () -> Duration) async throws {
        let began = elapsed()
        let (isReady, lease) = try await attending(turn, elapsed) { [leases] in
            do {
                try await leases.ready()
            } catch is NotReady {
                return (false, try await leases.read())
            }
            return (true, try await leases.read())
        }
        let asked = elapsed()
        guard let claim = turn.election.read(lease, at: asked, latency: asked - began, isReady: isReady) else { return }
        turn.awaitedUntil = asked + timing.lease
        let isNamed = lease?.holder == identity
        do {
            let written = try await attending(turn, elapsed) { [leases] in try await leases.write(claim) }
            turn.election.wrote(written, asked: isNamed ? max(asked, elapsed() - timing.renewal) : asked, at: elapsed())
        } catch {
            let isOvertaken = (error as? KubeError)?.code == 409
            guard isNamed, !isOvertaken, !(error is NotServing), !Task.isCancelled else { throw error }
            turn.election.wrote(claim, asked: elapsed(), at: elapsed())
        }
    }

    /// Makes a request, however long it takes, and looks after the address meanwhile.
    ///
    /// The pauses are on the real clock, as the kernel's timer is.
    ///
    /// - Throws: ``NotServing`` as soon as the address has to leave.
    private func attending<Value: Sendable>(
        _ turn: Turn,
        _ elapsed: @escaping @Sendable () -> Duration,
        _ request: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let doubt = turn.isHere ? turn.election.doubtBegins : nil
        return try await withThrowingTaskGroup(of: Value.self) { group in
            defer { group.cancelAll() }
            group.addTask(operation: request)
            group.addTask {
                while true {
                    try await ContinuousClock().sleep(for: timing.retry)
                    if recess.isUnderWay { throw NotServing(description: "it is about to restart") }
                    if let doubt, elapsed() >= doubt { try link.hold(seconds: Self.extensionTime) }
                }
            }
            if let doubt {
                group.addTask {
                    while true {
                        try await ContinuousClock().sleep(for: timing.retry)
                        guard elapsed() >= doubt, let reason = await loss(silentSince: doubt, elapsed) else { continue }
                        throw NotServing(description: reason)
                    }
                }
            }
            guard let value = try await group.next() else { throw CancellationError() }
            return value
        }
    }

    /// Whether the address stays after a request has failed.
    private func keeps(_ turn: Turn, after error: any Error, _ elapsed: @Sendable () -> Duration) async -> Bool {
        guard !(error is NotServing), let doubt = turn.election.doubtBegins else { return false }
        guard elapsed() >= doubt else { return true }
        guard turn.isHere, await loss(silentSince: doubt, elapsed) == nil else { return false }
        return (try? link.hold(seconds: Self.extensionTime)) != nil
    }

    /// Why a holder that has not seen the Lease for a while must let go; `nil` if it need not.
    private func loss(silentSince: Duration, _ elapsed: @Sendable () -> Duration) async -> String? {
        switch await standing() {
        case .sound: nil
        case .lost(let reason): reason
        case .unknown: elapsed() - silentSince < Self.longestSilence ? nil : "neither its API server nor etcd answers"
        }
    }

    /// Updates the interface according to the election.
    private func settle(_ turn: inout Turn, _ elapsed: @Sendable () -> Duration) throws {
        let asked = elapsed()
        guard let seconds = turn.election.tenure(at: asked) else { return try drop(&turn) }
        if !turn.isHere { log.notice("claiming \(address)") }
        turn.isHere = true
        try link.hold(seconds: seconds)
        // After a pause the Lease may name another machine, which the next check finds out.
        guard elapsed() - asked < Self.patience else { return }
        // Repeated every time, for neighbours that missed it and switches that forgot it.
        try link.announce()
    }

    private func drop(_ turn: inout Turn) throws {
        guard turn.isHere else { return }
        try link.drop()
        turn.isHere = false
        log.notice("released \(address)")
    }

    /// Releases the address and then gives back the Lease, in this order, so that others need not wait for it to
    /// expire; if that fails, as while etcd elects a leader, the next check tries again.
    private func leave(_ turn: inout Turn, at now: Duration) async {
        let resignation = turn.isHere ? turn.election.resignation : nil
        turn.election.giveUp()
        do { try drop(&turn) } catch { return note { throw error } }
        guard resignation != nil || now < turn.awaitedUntil else { return }
        // In a task of its own, because a cancelled task would abort the request.
        let isFree = await Task { [leases, identity] in await leases.resign(resignation, of: identity) }.value
        if isFree { turn.awaitedUntil = .zero }
    }

    private func note(_ body: () throws -> Void) {
        do {
            try body()
        } catch {
            log.warning("\((error as? Failure)?.chain ?? "\(error)")")
        }
    }
}
