// SPDX-License-Identifier: Apache-2.0
import Core
package import FoundationEssentials
import Synchronization

/// Recent failures of backup work, which delay the next attempt; one instance lives as long as the process.
///
/// Snapshots, uploads and test restores load the disk and network that etcd needs, and whatever made them fail rarely
/// passes within a minute.
public final class BackupAttempts: Sendable {
    /// What is attempted; each kind of work is delayed separately.
    package enum Work: Hashable {
        case scheduled
        case proofs
        case before(String)
        case trial(BackupName)
        case asked(Int)
    }

    private struct FailureStreak {
        var count = 0
        var since = Date.distantPast
        var error: any Error

        /// Whether it is too early to try again; a clock that was set back causes no delay.
        func holds(at now: Date, atMost longest: Double) -> Bool {
            let wait = Backoff(first: .seconds(60), longest: .seconds(longest)).wait(after: count)
            return (Duration.zero..<wait).contains(.seconds(now.timeIntervalSince(since)))
        }
    }

    private struct State {
        var streaks: [Work: FailureStreak] = [:]
        var untried: [BackupName: Int] = [:]
        var lastScheduled: BackupName?
    }

    private let state = Mutex(State())

    /// Creates an instance without failures.
    public init() {}

    /// The last scheduled backup that this process has taken.
    package var lastScheduled: BackupName? {
        get { state.withLock { $0.lastScheduled } }
        set { state.withLock { $0.lastScheduled = newValue } }
    }

    /// Does some work, unless it failed recently: then it throws the last error again, so that the problem stays
    /// visible.
    ///
    /// Failures of the waiting kind cost nothing and are retried every time.
    ///
    /// - Parameters:
    ///   - work: The kind of work.
    ///   - longest: The longest pause, in seconds.
    ///   - now: The time.
    ///   - body: Does the work.
    /// - Returns: The result of `body`.
    /// - Throws: The error of `body`, now or the last time.
    package func run<Value>(
        _ work: Work,
        pausingAtMost longest: Double,
        now: () -> Date,
        _ body: () async throws -> Value
    ) async throws -> Value {
        let last = state.withLock { $0.streaks[work] }
        if let last, last.holds(at: now(), atMost: longest) { throw last.error }
        do {
            let value = try await body()
            state.withLock { $0.streaks[work] = nil }
            return value
        } catch {
            if !(error is CancellationError), (error as? Failure)?.kind != .waiting {
                let streak = FailureStreak(count: (last?.count ?? 0) + 1, since: now(), error: error)
                state.withLock { $0.streaks[work] = streak }
            }
            throw error
        }
    }

    /// How many times in a row each existing backup could not be tested.
    package func failures(of backups: [StoredBackup]) -> [BackupName: Int] {
        let names = Set(backups.map(\.name))
        return state.withLock { state in
            state.untried = state.untried.filter { names.contains($0.key) }
            return state.untried
        }
    }

    /// Notes whether a backup could be tested, whatever the result.
    package func note(_ name: BackupName, couldBeTried: Bool) {
        state.withLock { $0.untried[name] = couldBeTried ? nil : ($0.untried[name] ?? 0) + 1 }
    }
}
