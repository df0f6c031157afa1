// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization

/// Caches the runtimes' image lists: a node has a dozen images, and every query starts a program.
///
/// An answer is valid for two seconds, or until this process changes images or units.
final class ImageListCache: Sendable {
    private struct Answer: Sendable {
        let identifiers: Set<String>
        let age: @Sendable () -> Duration
    }

    private let answers = Mutex<[String: Answer]>([:])
    private let clock: any Clock<Duration>
    private let turnstile = SerialGate()

    init(clock: any Clock<Duration>) { self.clock = clock }

    func identifiers(
        in runtime: String,
        asking ask: @Sendable () async throws -> Set<String>
    ) async throws
        -> Set<String>
    {
        // One at a time, so that simultaneous callers share an answer.
        try await turnstile.pass {
            if let answer = answers.withLock({ $0[runtime] }), answer.age() < .seconds(2) { return answer.identifiers }
            let age = clock.stopwatch()
            let identifiers = try await ask()
            answers.withLock { $0[runtime] = Answer(identifiers: identifiers, age: age) }
            return identifiers
        }
    }

    /// Discards all cached answers.
    func forget() { answers.withLock { $0 = [:] } }
}
