// SPDX-License-Identifier: Apache-2.0
package import Core
package import FoundationEssentials

/// The last step of a takeover that is complete, with all that the next one and the way back need; the next may have been begun.
package enum TakeoverProgress: Sendable, Equatable {
    case planned
    case imported
    /// What the hold is about to change has been noted.
    case holding(Hold)
    case held(Hold)
    /// Helpers may run on kops' control planes, and may have stopped their API servers.
    case freezing(Hold, Attempt)
    /// A verified snapshot is in the store.
    case switching(Cutover.Stage, Cutover)
    case switched(Cutover)
    case committing(Hold)
    case committed(Hold)
    case finished

    /// The names by which steps are stored and shown, in their order.
    package enum Step: String, Codable, Sendable, CaseIterable, Comparable {
        case planned, imported, held, snapshotted, fenced, terminated, parked, claimed, launched, switched
        case committing, committed, finished

        package static func < (left: Self, right: Self) -> Bool { allCases.prefix { $0 != right }.contains(left) }
    }

    /// The cluster as kops has had it.
    package struct Hold: Sendable, Equatable {
        /// The cloud's objects, in the cloud's own format.
        package let before: JSONValue
        /// The replicas of the Deployments that are scaled to zero, by name.
        package let replicas: [String: Int]
        package var workers: [String] = []
        package var readyWorkers: [String] = []
        /// Whether the cloud has all that our machines need; under format 1, it got that only after kops' control planes had gone.
        package var isPrepared = false

        package init(before: JSONValue, replicas: [String: Int]) {
            self.before = before
            self.replicas = replicas
        }
    }

    /// One freeze of kops' API servers.
    package struct Attempt: Sendable, Equatable {
        package let id: String
        package let controlPlanes: [String]
        /// The one of them that takes the snapshot.
        package let source: String

        /// Returns `nil` without a control plane.
        package init?(id: String, controlPlanes: [String]) {
            guard let first = controlPlanes.first else { return nil }
            self.id = id
            self.controlPlanes = controlPlanes
            source = first
        }
    }

    /// The move of the cluster's data to our control planes.
    package struct Cutover: Sendable, Equatable {
        package enum Stage: Sendable {
            case snapshotted, fenced, terminated, parked, claimed, launched
        }

        package let hold: Hold
        package let attempt: Attempt
        /// When the API servers were told to stop.
        package let frozen: Date
        /// The name of the backup that has the snapshot.
        package let backup: String
        /// For how many seconds there was no API; `nil` until it is back.
        package var outage: Int?

        package init(hold: Hold, attempt: Attempt, frozen: Date, backup: String) {
            self.hold = hold
            self.attempt = attempt
            self.frozen = frozen
            self.backup = backup
        }
    }

    package var step: Step {
        switch self {
        case .planned: .planned
        case .imported, .holding: .imported
        case .held, .freezing: .held
        case .switching(.snapshotted, _): .snapshotted
        case .switching(.fenced, _): .fenced
        case .switching(.terminated, _): .terminated
        case .switching(.parked, _): .parked
        case .switching(.claimed, _): .claimed
        case .switching(.launched, _): .launched
        case .switched: .switched
        case .committing: .committing
        case .committed: .committed
        case .finished: .finished
        }
    }

    package var hold: Hold? {
        switch self {
        case .planned, .imported, .finished: nil
        case .holding(let hold), .held(let hold), .freezing(let hold, _), .committing(let hold), .committed(let hold):
            hold
        case .switching(_, let cutover), .switched(let cutover): cutover.hold
        }
    }

    package var attempt: Attempt? {
        if case .freezing(_, let attempt) = self { attempt } else { cutover?.attempt }
    }

    package var cutover: Cutover? {
        switch self {
        case .switching(_, let cutover), .switched(let cutover): cutover
        default: nil
        }
    }
}
