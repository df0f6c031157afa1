// SPDX-License-Identifier: Apache-2.0

/// Work that a step runs in the background, one run at a time; the step reports the result of the last run.
struct BackgroundJob<Outcome: Sendable>: Sendable {
    private let backgroundQueue: BackgroundQueue
    private let isUnderWay = SharedValue<Bool>()
    private let outcome = SharedValue<Result<Outcome, any Error>>()

    init(on backgroundQueue: BackgroundQueue) { self.backgroundQueue = backgroundQueue }

    /// The result of the last run; `nil` until a run has ended.
    ///
    /// - Throws: Whatever the last run threw.
    var last: Outcome? {
        get throws { try outcome.value?.get() }
    }

    var isRunning: Bool { isUnderWay.value == true }

    /// Starts another run, unless one is still under way.
    func begin(_ work: @escaping @Sendable () async throws -> Outcome) {
        guard isUnderWay.value != true else { return }
        isUnderWay.value = true
        backgroundQueue.add { [self] in
            do {
                outcome.value = .success(try await work())
            } catch {
                outcome.value = .failure(error)
            }
            isUnderWay.value = false
        }
    }

    func forget() { outcome.value = nil }
}
