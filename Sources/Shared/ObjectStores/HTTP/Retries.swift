// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore

/// Retries a request after transient failures, up to four attempts with increasing delays.
struct Retries: Sendable {
    let clock: any Clock<Duration>

    private static let tries = 4
    private static let backoff = Backoff(first: .milliseconds(200), longest: .seconds(10))

    enum Outcome<Value: Sendable>: Sendable {
        case done(Value)
        /// A transient failure, how long the server asks to wait, and whether the request may have had its effect.
        case passing(StoreError, after: Duration?, mayHaveHappened: Bool)
    }

    /// Runs attempts until one succeeds.
    ///
    /// - Parameter attempt: Receives whether an earlier attempt may have succeeded although its response was lost.
    /// - Returns: The result of the successful attempt.
    /// - Throws: The last transient failure, or any error thrown by an attempt.
    func run<Value: Sendable>(_ attempt: (_ mayHaveHappened: Bool) async throws -> Outcome<Value>) async throws -> Value
    {
        var random = SystemRandomNumberGenerator()
        var last: StoreError?
        var isInDoubt = false
        let pauses = Wait(on: clock)
        for round in 0..<Self.tries {
            switch try await attempt(isInDoubt) {
            case .done(let value): return value
            case .passing(let error, let asked, let mayHaveHappened):
                last = error
                isInDoubt = isInDoubt || mayHaveHappened
                guard round + 1 < Self.tries else { break }
                let delay = Self.backoff.wait(after: round + 1, using: &random)
                try await pauses.pause(for: max(delay, min(asked ?? .zero, .seconds(30))), because: "\(error)")
                try await WriteFence.check()
            }
        }
        throw last ?? StoreError.unavailable(url: "", reason: "no attempt was made")
    }
}
