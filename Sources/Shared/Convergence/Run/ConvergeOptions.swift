// SPDX-License-Identifier: Apache-2.0
public import Core
public import FoundationEssentials

/// How a run executes its tasks.
///
/// Clocks and randomness are passed in here, so that tests control both.
public struct ConvergeOptions: Sendable {
    /// How many tasks, or batches of tasks, run concurrently; at least 1.
    public var width: Int
    /// How failures are retried.
    public var retry: RetryPolicy
    /// The clock for waits between attempts.
    public var clock: any Clock<Duration>
    /// The source of randomness for the waits.
    public var random: any RandomNumberGenerator & Sendable
    /// The wall clock, for the report.
    public var now: @Sendable () -> Date
    /// The approved plan; `nil` allows every change.
    ///
    /// A task that would make any other change fails with `plan-outdated`.
    public var approved: Plan?
    /// How long a task may be retried after a certain failure, if that differs from the policy.
    package var retryDeadline: @Sendable (TaskID, Failure) -> Duration? = { _, _ in nil }

    /// Whether a task waits until all others have ended, even if they fail; one that any of those needs does not.
    package var isDeferred: @Sendable (TaskID) -> Bool = { _ in false }
    /// How much longer the deferred tasks wait.
    package var deferral = Duration.zero

    /// Creates options.
    public init(
        width: Int = 4,
        retry: RetryPolicy = RetryPolicy(),
        clock: any Clock<Duration> = ContinuousClock(),
        random: any RandomNumberGenerator & Sendable = SystemRandomNumberGenerator(),
        now: @escaping @Sendable () -> Date = { Date() },
        approved: Plan? = nil
    ) {
        self.width = max(1, width)
        self.retry = retry
        self.clock = clock
        self.random = random
        self.now = now
        self.approved = approved
    }
}

/// When a failed task is retried, and when it is given up.
public struct RetryPolicy: Sendable, Equatable {
    /// The maximum number of attempts at a task that fails transiently, including the first.
    public var attempts: Int
    /// The waits between attempts.
    public var backoff: Backoff
    /// How long a task may fail transiently, from its first attempt.
    public var deadline: Duration
    /// How long a task may wait for something to appear, from its first attempt.
    public var waitingDeadline: Duration

    /// Creates a policy.
    public init(
        attempts: Int = 10,
        backoff: Backoff = Backoff(first: .milliseconds(500), longest: .seconds(30)),
        deadline: Duration = .seconds(600),
        waitingDeadline: Duration = .seconds(600)
    ) {
        self.attempts = attempts
        self.backoff = backoff
        self.deadline = deadline
        self.waitingDeadline = waitingDeadline
    }
}

/// A small random number generator that is reproducible from its seed (SplitMix64).
package struct SeededGenerator: RandomNumberGenerator, Sendable {
    private var state: UInt64

    package init(seed: UInt64) { state = seed }

    package mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = state
        mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return mixed ^ (mixed >> 31)
    }
}
