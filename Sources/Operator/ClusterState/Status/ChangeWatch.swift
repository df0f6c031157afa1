// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

/// Tells a command that waits whether machines still make progress.
///
/// After the first look, it goes by what changes between looks, and not by the times that machines write.
package struct ChangeWatch {
    private var last: (progress: ChangeProgress, mostDone: Int, move: Date?)?

    package init() {}

    /// Whether machines only wait for others that make progress; no wait runs out meanwhile.
    package mutating func isMoving(_ progress: ChangeProgress, at now: Date) -> Bool {
        var move = progress.lastMove.map { min($0, now) }
        var mostDone = progress.done
        if let last, last.progress.generation == progress.generation {
            let hasMoved = progress.done > last.mostDone || progress.turn != nil && progress.turn != last.progress.turn
            move = hasMoved ? now : last.move
            mostDone = max(mostDone, last.mostDone)
        }
        last = (progress, mostDone, move)
        return progress.isMoving(since: move, at: now)
    }
}
