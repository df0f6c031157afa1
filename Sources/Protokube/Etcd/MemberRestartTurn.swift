// SPDX-License-Identifier: Apache-2.0
import Core

/// Lets one member restart at a time among all etcd clusters, because an API server needs every member on its machine.
///
/// Each etcd cluster guards its own quorum. This turn only keeps API servers available, so unlike a ``RestartTurn`` it
/// expires, and a machine whose API server does not serve needs none.
struct MemberRestartTurn: Sendable {
    static let leaseName = "kopslite-etcd-restart"
    /// How long an unchanged Lease can delay a restart; its holder may have died.
    private static let patience: Duration = .seconds(60)
    /// How long an API server gets to reconnect to its member.
    private static let recovery: Duration = .seconds(30)

    let leases: any MachineLeases
    let identity: String
    let clock: any Clock<Duration>
    /// Runs the wait for the API server, which must not hold up the pipeline or queue behind a backup.
    var runInBackground: @Sendable (@escaping @Sendable () async -> Void) -> Void = { work in Task { await work() } }
    /// The version of the Lease that was last read, and the time since it was first read.
    let observed = SharedValue<(version: String?, age: Stopwatch)>()
    /// Whether this machine has yet to give its last turn back.
    let isHeld = SharedValue<Bool>()

    /// Runs `restart` in this machine's turn, which is given back once its API server is ready again.
    ///
    /// - Throws: ``Failure`` `etcd-turn` (waiting).
    func during(_ restart: () async throws -> Void) async throws {
        // An API server that is still reconnecting must not pass for one that needs no turn.
        if isHeld.value == true { throw waiting(for: identity) }
        guard let lease = try await take() else { return try await restart() }
        isHeld.value = true
        defer { runInBackground { await giveBack(lease) } }
        try await restart()
    }

    /// Returns `nil` if the restart has to go ahead without the Lease.
    private func take() async throws -> MachineLease? {
        let lease: MachineLease?
        do {
            try await leases.ready()
            lease = try await leases.read()
        } catch {
            return nil
        }
        let hasExpired = age(of: lease) >= Self.patience
        if let holder = lease?.holder, !holder.isEmpty, !hasExpired { throw waiting(for: holder) }
        do {
            let transitions = (lease?.transitions ?? -1) + 1
            return try await leases.write(
                MachineLease(holder: identity, transitions: transitions, version: lease?.version)
            )
        } catch {
            // A full etcd gets its larger quota from this very restart.
            if error is WritesRefused || hasExpired { return nil }
            throw waiting(for: "another machine", cause: error)
        }
    }

    private func age(of lease: MachineLease?) -> Duration {
        if let known = observed.value, known.version == lease?.version { return known.age.elapsed() }
        observed.value = (lease?.version, Stopwatch(clock))
        return .zero
    }

    private func giveBack(_ lease: MachineLease) async {
        let elapsed = Stopwatch(clock).elapsed
        while !Task.isCancelled, elapsed() < Self.recovery, (try? await leases.ready()) == nil {
            try? await clock.sleep(for: .milliseconds(500))
        }
        var free = lease
        free.holder = ""
        // If this fails, the Lease expires.
        _ = await leases.resign(free, of: identity)
        isHeld.value = false
    }

    private func waiting(for holder: String, cause: (any Error)? = nil) -> Failure {
        Failure(
            .waiting,
            code: "etcd-turn",
            "etcd on \(identity) restarts once \(holder) has restarted a member and its API server is ready again",
            hint: "nothing needs doing: a turn expires after a minute",
            cause: cause
        )
    }
}
