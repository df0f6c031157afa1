// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeOS
import StateStore
import SystemPackage

/// Writes the latest report to the state store, in parallel with the run.
///
/// A store that hangs delays only reports: while a write is under way, only the latest report is kept for the next, and
/// the end of the run waits for the last one no longer than ``patience``.
struct StatusPublisher: Sendable {
    /// How long the end of the run waits for the last report.
    ///
    /// It is long enough to lose a connection, which takes 5 s, and try again. The machine's own journal file has the
    /// report anyway.
    static let patience = Duration.seconds(10)

    /// Exists while the store lacks the last report of a run, so that `nodeup follow` has it written by another run.
    static let owed: FilePath = "/run/kopslite/report-owed"

    private let store: any StateStore
    private let ended: @Sendable (Bool) async -> Void
    private let key: StoreKey
    /// The pause between two reports of a run, so that thousands of machines can boot within a store's rate limit.
    private let spacing: Duration
    private let inbox: AsyncStream<[UInt8]>
    private let mailbox: AsyncStream<[UInt8]>.Continuation

    /// Makes a publisher for the reports of a machine's nodeup; `ended` receives whether the store has the
    /// last one.
    init(
        of boot: BootConfig,
        to store: any StateStore,
        spacing: Duration = .zero,
        ended: @escaping @Sendable (Bool) async -> Void = { _ in }
    ) throws {
        self.store = store
        self.ended = ended
        self.spacing = spacing
        key = try ClusterLayout(clusterName: boot.clusterName).status(of: "nodeup", on: boot.instance)
        (inbox, mailbox) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Queues a report for writing, without waiting.
    func publish(_ report: [UInt8]) { mailbox.yield(report) }

    /// Writes the reports of a single run until it ends, then waits for the last one.
    func accompany<Value: Sendable>(
        on clock: any Clock<Duration>,
        _ run: () async throws -> Value
    ) async throws -> Value {
        let (turns, turn) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        async let _ = pace(turn, on: clock)
        return try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask { await write(in: turns) }
            // However the run ends, its last report is worth the wait.
            defer { group.cancelAll() }
            let outcome = await Result(awaiting: run)
            mailbox.finish()
            turn.finish()
            group.addTask {
                try? await clock.sleep(for: Self.patience)
                return false
            }
            await ended(try await group.next() == true)
            return try outcome.get()
        }
    }

    private func pace(_ turn: AsyncStream<Void>.Continuation, on clock: any Clock<Duration>) async {
        while spacing > .zero, (try? await clock.sleep(for: spacing)) != nil { turn.yield() }
        turn.finish()
    }

    /// Ignores errors: a report that cannot be written must not keep the machine from becoming a node.
    ///
    /// - Returns: Whether the store has the last report.
    private func write(in turns: AsyncStream<Void>) async -> Bool {
        var turns = turns.makeAsyncIterator()
        var isWritten = true
        // The stream still delivers what it holds after it has been finished.
        for await report in inbox where !Task.isCancelled {
            isWritten = (try? await store.write(report, to: key, when: .always)) != nil
            await turns.next()
        }
        return isWritten
    }
}

extension StatusPublisher {
    /// Notes on a machine whether the store has the last report of a run.
    static func note(isWritten: Bool, on node: any NodeWriter) async {
        if isWritten {
            _ = try? await node.remove(owed)
            return
        }
        try? await node.makeDirectory(owed.removingLastComponent(), attributes: FileAttributes(mode: 0o755))
        try? await node.write([], to: owed, attributes: FileAttributes(mode: 0o600))
    }
}
