// SPDX-License-Identifier: Apache-2.0
import Synchronization

/// What `-v` prints: a line for each request and each program.
package final class Trace: Sendable {
    package static let variable = "KOPSLITE_VERBOSITY"
    /// From this level on, what a failed request or program has answered is shown too.
    package static let errorLevel = 4
    /// For the help of each program.
    package static let help =
        "With -v, every request and every program that is run appears on standard error; -v \(errorLevel) adds what"
        + " failed ones have answered. $\(variable) sets the same level."

    /// `nil` unless somebody has asked for a trace.
    @TaskLocal package static var current: Trace?

    private let level: Int
    private let write: @Sendable (String) -> Void
    /// How often each thing has failed in a row; counting here finds the retries of every client.
    private let failures = Mutex<[Int: Int]>([:])

    /// Returns `nil` for the level 0.
    package init?(level: Int, write: @escaping @Sendable (String) -> Void) {
        guard level > 0 else { return nil }
        self.level = level
        self.write = write
    }

    /// One request or program that has ended.
    package struct Entry {
        package let subject: String
        package let outcome: String
        package let start: ContinuousClock.Instant
        package var hasFailed = false
        /// Equal for the attempts at one thing; by default, the subject decides.
        package var identity: Int?
        package var requestID: String?

        package init(_ subject: String, _ outcome: String, since start: ContinuousClock.Instant) {
            self.subject = subject
            self.outcome = outcome
            self.start = start
        }
    }

    /// Prints an entry; `answer` is only asked for one that has failed, and has to be free of secrets.
    package func record(_ entry: Entry, answer: () -> String = { "" }) {
        let identity = entry.identity ?? entry.subject.hashValue
        let retry = failures.withLock { failures in
            if failures.count > 1000 { failures = [:] }
            let earlier = failures[identity] ?? 0
            failures[identity] = entry.hasFailed ? earlier + 1 : nil
            return earlier
        }
        let milliseconds = Int(entry.start.duration(to: .now) / .milliseconds(1))
        var line = "trace: \(entry.subject): \(entry.outcome), \(milliseconds) ms"
        if retry > 0 { line += ", retry \(retry)" }
        if let id = entry.requestID { line += ", request ID \(id)" }
        let said = entry.hasFailed && level >= Self.errorLevel ? answer() : ""
        if !said.isEmpty { line += "; it said: \(said)" }
        write(String(String.UnicodeScalarView(line.unicodeScalars.map { $0.value < 0x20 ? " " : $0 })))
    }

    /// Runs a program of which only a title may be shown, and traces its exit status.
    package static func program<Value>(
        _ title: String,
        _ run: () async throws -> Value,
        status: (Value) -> Int,
        errors: (Value) -> String = { _ in "" }
    ) async throws -> Value {
        guard let current else { return try await run() }
        let start = ContinuousClock.now
        do {
            let value = try await run()
            var entry = Entry("run \(title)", "exit status \(status(value))", since: start)
            entry.hasFailed = status(value) != 0
            current.record(entry) { Secrets.hidden(in: errors(value)) }
            return value
        } catch {
            var entry = Entry("run \(title)", (error as? Failure)?.code ?? "not completed", since: start)
            entry.hasFailed = true
            current.record(entry)
            throw error
        }
    }
}
