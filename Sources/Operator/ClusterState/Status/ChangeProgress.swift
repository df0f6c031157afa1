// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import FoundationEssentials
import NodeBuilders

/// How far a generation has come on its way to the machines, and who has the control planes' turn.
package struct ChangeProgress: Sendable, Equatable {
    /// The longest pause between two machines' trials, in seconds: one that misses its call looks once a minute.
    private static let longestPause: TimeInterval = 180

    /// After so many seconds without a move, `validate` names the way past the obstacle.
    private static let stuckTimeout: TimeInterval = 600

    let generation: Int
    let done: Int
    private let waiting, rolledBack: Int
    let turn: TurnReport?
    /// Whether some machine waits for its turn.
    private let hasQueue: Bool
    /// When a machine has last reported that it works on the generation, or has finished it.
    let lastMove: Date?
    /// What the first machine that has not finished is held up by.
    private let obstacle: String?

    init(of generation: Int, rows: [FollowProgress.Row], board: StatusBoard) {
        self.generation = generation
        let reports = rows.map { board.report(of: "nodeup", on: $0.machine) }
        let planes = rows.filter { $0.role == InstanceRole.controlPlane.rawValue }.compactMap {
            board.report(of: "protokube", on: $0.machine)
        }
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
        let unfinished = rows.filter { !$0.hasFollowed }
        let restarts = planes.filter { plane in unfinished.contains { $0.machine == plane.instance } }
        let reasons =
            unfinished.compactMap(\.wait) + restarts.compactMap(\.failure).filter { $0.code.hasSuffix("-turn") }
        obstacle =
            (reasons + unfinished.compactMap(\.obstacle).filter { $0.code == DisruptiveChange.code }).first?.message
    }

    /// Whether machines only wait for others that make progress, by the times that they report.
    package func isMoving(at now: Date) -> Bool { isMoving(since: lastMove, at: now) }

    func isMoving(since move: Date?, at now: Date) -> Bool {
        guard hasQueue, rolledBack == 0, let move else { return false }
        return abs(now.timeIntervalSince(move)) < Self.longestPause
    }

    /// What holds up a change that has not moved for ten minutes; `nil` if it has, or no machine waits.
    package func obstacle(publishedAt published: Date, at now: Date) -> String? {
        let move = max(published, lastMove.flatMap { $0 <= now ? $0 : nil } ?? published)
        return now.timeIntervalSince(move) >= Self.stuckTimeout ? obstacle : nil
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
