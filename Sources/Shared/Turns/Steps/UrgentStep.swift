// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials

/// What a control plane does once it has applied an urgent generation.
package enum UrgentStep: Sendable, Equatable {
    /// How far nodeup's settings, or the static pods, have come with it.
    package enum Standing: Sendable { case pending, passed, failed }

    case wait
    case report(Trial.Phase)
    /// It has no verdict, and stops the others only if it has lost its API server.
    case giveUp

    /// Longer than the deadlines of nodeup and of protokube together, in seconds.
    private static let timeout: TimeInterval = 660

    static func next(settings: Standing, pods: Standing, after elapsed: TimeInterval) -> UrgentStep {
        if settings == .failed || pods == .failed { return .report(.failed) }
        if settings == .passed, pods == .passed { return .report(.passed) }
        return elapsed < timeout ? .wait : .giveUp
    }
}
