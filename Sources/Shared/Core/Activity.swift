// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// Is told what a command waits for, and how far it has come.
package protocol ActivityListener: Sendable {
    /// Called again and again while a wait lasts.
    func waiting(_ reason: String)
    /// How many objects are done; `nil` once nothing is counted any more.
    func progress(_ count: (done: Int, total: Int)?)
}

/// Connects the calls of a command, however deep they are, with whoever shows their progress.
package enum Activity {
    private final class Counter: Sendable {
        let total: Int
        let done = Mutex(0)

        init(total: Int) { self.total = total }
    }

    /// `nil` in the agents, which report through their status instead.
    @TaskLocal package static var listener: (any ActivityListener)?
    /// The object that is being worked on, such as `machine/nodes-1`.
    @TaskLocal package static var subject: String?
    @TaskLocal private static var counter: Counter?

    /// How long a command may be silent.
    static let patience = Duration.seconds(10)

    static func tell(_ reason: String) { listener?.waiting(subject.map { "\($0): \(reason)" } ?? reason) }

    /// Counts the objects that some work finishes, unless it is a part of work that is counted already.
    package static func counting(_ total: Int, _ work: () async throws -> Void) async rethrows {
        guard counter == nil, total > 0 else { return try await work() }
        listener?.progress((0, total))
        defer { listener?.progress(nil) }
        try await $counter.withValue(Counter(total: total), operation: work)
    }

    /// Counts one more object as done.
    package static func countObject() {
        guard let counter else { return }
        counter.done.withLock { done in
            done += 1
            listener?.progress((done, max(done, counter.total)))
        }
    }

    /// Runs a single call, and names it if it takes long.
    package static func watching<Value>(_ reason: String, _ call: () async throws -> Value) async rethrows -> Value {
        guard listener != nil else { return try await call() }
        let timer = Task {
            try await Task.sleep(for: patience)
            tell(reason)
        }
        defer { timer.cancel() }
        return try await call()
    }
}

/// The pauses between the attempts at one thing, whose reasons are told once they reach ten seconds.
package struct Wait: Sendable {
    private let clock: any Clock<Duration>
    /// The time since the first attempt.
    package let elapsed: @Sendable () -> Duration

    package init(on clock: some Clock<Duration>) {
        self.clock = clock
        elapsed = clock.stopwatch()
    }

    package func pause(for duration: Duration, because reason: @autoclosure () -> String) async throws {
        if elapsed() + duration >= Activity.patience { Activity.tell(reason()) }
        try await clock.sleep(for: duration)
    }
}
