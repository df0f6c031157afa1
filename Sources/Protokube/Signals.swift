// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Dispatch
import Glibc
import Logging

/// The signals that ask the program to stop.
enum Signals {
    /// Delivers SIGTERM and SIGINT as values instead of letting them kill the process.
    static func termination() -> AsyncStream<Int32> {
        let (stream, continuation) = AsyncStream.makeStream(of: Int32.self, bufferingPolicy: .bufferingNewest(1))
        for number in [SIGTERM, SIGINT] {
            // Ignored by the process, so that only the dispatch source receives it (signal(7)).
            _ = signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(signal: number)
            // The handler retains its source, which would otherwise be cancelled when this function returns.
            source.setEventHandler {
                continuation.yield(number)
                withExtendedLifetime(source) {}
            }
            source.resume()
        }
        return stream
    }

    /// Runs `body` until it ends or a signal arrives, and logs a failure.
    ///
    /// - Throws: `ExitCode.failure` if something failed.
    static func until(
        _ log: Logger,
        _ body: @escaping @Sendable () async throws -> Pipeline.Ending
    ) async throws {
        do {
            if try await ending(body) == .failed { throw ExitCode.failure }
        } catch let failure as Failure {
            log.error("\(failure.line)")
            throw ExitCode.failure
        }
    }

    /// The result of `body`; `nil` if a signal ended it.
    private static func ending(
        _ body: @escaping @Sendable () async throws -> Pipeline.Ending
    ) async throws -> Pipeline.Ending? {
        let signals = termination()
        return try await withThrowingTaskGroup(of: Pipeline.Ending?.self) { group in
            group.addTask {
                do {
                    return try await body()
                } catch is CancellationError {
                    return nil
                }
            }
            group.addTask {
                for await _ in signals { return nil }
                return nil
            }
            let first = try await group.next() ?? nil
            group.cancelAll()
            // The pipeline publishes its last status before it ends.
            try await group.waitForAll()
            return first
        }
    }
}
