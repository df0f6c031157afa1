// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import FoundationEssentials

/// How far a generation has come on its way to the machines, and who has the control planes' turn.
package struct ChangeProgress: Sendable, Equatable {
    /// The longest pause between two machines' trials, in seconds: each looks for its turn once a minute.
    private static let longestPause: TimeInterval = 180

    private let generation: Int
    private let done, waiting, rolledBack: Int
    private let turn: TurnReport?
    /// Whether some machine waits for its turn.
    private let hasQueue: Bool
    /// When a machine has last reported that it works on the generation, or has finished it.
    private let lastMove: Date?

    init(of generation: Int, rows: [FollowProgress.Row], board: StatusBoard) {
        self.generation = generation
        let reports = rows.map { board.report(of: "nodeup", on: $0.machine) }
        let planes = rows.compactMap { board.report(of: "protokube", on: $0.machine) }
        let rejecting = Set(planes.filter { $0.failure?.rejectsChange == true }.map(\.instance))
        let rolledBack = zip(rows, reports).filter {
            $1?.failedGeneration == generation || rejecting.contains($0.machine)
        }
        let names = Set(rolledBack.map(\.0.machine))
        self.rolledBack = names.count
        done = rows.count { $0.hasFollowed && !names.contains($0.machine) }
        waiting = rows.count - done - names.count
        turn = planes.max { $0.updated < $1.updated }?.turn
        hasQueue = rows.contains { $0.wait != nil } || turn != nil && waiting > 0
        let moving = reports.compactMap(\.self).filter { $0.generation == generation && $0.failure == nil }
        lastMove = (moving.map(\.updated) + [turn?.since].compactMap(\.self)).max()
    }

    /// Whether machines only wait for others that make progress; no wait runs out meanwhile.
    package func isMoving(at now: Date) -> Bool {
        guard hasQueue, rolledBack == 0, let lastMove else { return false }
        return abs(now.timeIntervalSince(lastMove)) < Self.longestPause
    }

    /// Whether a machine has the turn, waits for it, or has gone back.
    package var hasTurns: Bool { turn != nil || hasQueue || rolledBack > 0 }

    /// One line; `nil` if nobody has the turn and no change is under way.
    package var summary: String? {
        guard turn != nil || generation > 1 && waiting + rolledBack > 0 else { return nil }
        return "generation \(generation): \(done) done, \(waiting) waiting, \(rolledBack) rolled back"
            + (turn.map { "; \($0)" } ?? "")
    }
}
