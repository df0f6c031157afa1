// SPDX-License-Identifier: Apache-2.0
import Core
import Logging

/// Holds the API servers' address on this machine while it is this machine's turn, and only then.
///
/// It runs in parallel with the pipeline, whose steps may take longer than a lease lasts.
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
    let ownership = SharedValue<Ownership>()

    /// The longest time between reading the clock and setting the kernel's timer; beyond it, the timer runs too long.
    private static let patience: Duration = .milliseconds(500)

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
        let elapsed = Stopwatch(clock).elapsed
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
    private func look(_ turn: inout Turn, _ elapsed: @Sendable () -> Duration) async -> Duration {
        let began = elapsed()
        if recess.isUnderWay {
            await leave(&turn, at: elapsed())
            recess.released()
            return elapsed() + timing.retry
        }
        do {
            try await leases.ready()
            let lease = try await leases.read()
            if let claim = turn.election.read(lease, at: elapsed()) {
                let asked = elapsed()
                turn.awaitedUntil = asked + timing.lease
                do {
                    turn.election.wrote(try await leases.write(claim), asked: asked, at: elapsed())
                } catch is WritesRefused where lease?.holder == identity {
                    // Deleting what fills etcd still works, as long as the API servers can be reached.
                    turn.election.wrote(claim, asked: asked, at: elapsed())
                }
            }
        } catch {
            // Unless the API server is known to be down, keep the address for the rest of the tenure.
            if error is NotServing || turn.election.tenure(at: elapsed()) == nil { await leave(&turn, at: elapsed()) }
            if !Task.isCancelled, elapsed() - turn.good >= timing.lease || ownership.value == nil {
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

    /// Updates the interface according to the election.
    private func settle(_ turn: inout Turn, _ elapsed: @Sendable () -> Duration) throws {
        let asked = elapsed()
        guard let seconds = turn.election.tenure(at: asked) else { return try drop(&turn) }
        if !turn.isHere { log.notice("claiming \(address)") }
        turn.isHere = true
        try link.hold(seconds: seconds)
        guard elapsed() - asked < Self.patience else { return try drop(&turn) }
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
