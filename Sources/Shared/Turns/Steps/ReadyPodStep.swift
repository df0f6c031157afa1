// SPDX-License-Identifier: Apache-2.0

/// What protokube has seen of a static pod that is ready, with a manifest that is not kept as working yet.
package struct ReadyPodObservation: Sendable {
    /// What has become of the writes through an API server since it is ready.
    package enum Writes: Sendable, Equatable {
        /// One has gone through, or the pod is no API server.
        case work
        case refused
        case unanswered
    }

    package var readyFor: Duration
    package var writes = Writes.work
    /// Whether the machine has never had a working manifest for this pod.
    package var isFirst = false
    /// Whether it has passed a test of its own, as a controller manager does by leading.
    package var isProven = false
    /// Whether the writes have failed before the change too.
    package var hadNoWrites = false

    package init(readyFor: Duration) { self.readyFor = readyFor }
}

/// The verdict on a static pod that is ready.
package enum ReadyPodStep: Sendable, Equatable {
    case wait
    /// Its manifest becomes the way back.
    case keep
    /// It takes no writes, but is not to blame for that; its trial ends, and the way back stays as it is.
    case tolerate
    case reject

    /// How long a pod has to be ready before its manifest counts as working.
    package static let stableTime = Duration.seconds(20)

    package static func next(_ seen: ReadyPodObservation) -> ReadyPodStep {
        let isStable = seen.readyFor >= stableTime
        if seen.writes == .work { return seen.isProven || seen.isFirst || isStable ? .keep : .wait }
        if seen.isFirst || seen.hadNoWrites { return isStable ? .tolerate : .wait }
        return seen.readyFor >= .seconds(seen.writes == .refused ? 30 : 120) ? .reject : .wait
    }
}
