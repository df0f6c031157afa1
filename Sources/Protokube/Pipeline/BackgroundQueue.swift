// SPDX-License-Identifier: Apache-2.0

/// Runs long work in the background, one item after another: in the pipeline it would block the other steps and starve
/// the watchdog.
final class BackgroundQueue: Sendable {
    private let queue: AsyncStream<@Sendable () async -> Void>
    private let continuation: AsyncStream<@Sendable () async -> Void>.Continuation

    init() { (queue, continuation) = AsyncStream.makeStream() }

    /// Queues work behind what was added before.
    func add(_ work: @escaping @Sendable () async -> Void) { continuation.yield(work) }

    /// Runs the queued work until the task is cancelled.
    func run() async {
        for await work in queue { await work() }
    }
}
