// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI

/// What a machine's ``ChangeGate`` keeps from run to run.
///
/// - Shape: JSON; every member is optional, since a note that is missing or damaged only makes the machine wait longer.
package struct GateNote: Codable, Sendable, Equatable {
    /// A change that has waited while the API served.
    struct Queued: Codable, Sendable, Equatable {
        let change: String
        let additions: [String]
    }

    /// The last sign of life of another control plane, and when this machine has first seen it.
    struct Sighting: Codable, Sendable, Equatable {
        let generation: Int
        let heartbeat: Date?
        let since: Date
    }

    /// A control plane's own part in an urgent generation, until it has reported its verdict.
    package struct UrgentTrial: Codable, Sendable, Equatable {
        package let generation: Int
        /// Whether its API server served before; if not, no other machine waits for it for long.
        package let served: Bool
        let since: Date
    }

    /// How long a control plane may be silent before the next one goes, in seconds.
    private static let silenceTimeout: TimeInterval = 300

    /// What the Node has to say once the machine neither waits nor tries anything.
    var owed: Trial?
    /// Since when each request for a turn has failed.
    var unansweredSince: Date?
    /// The change with which the machine has once lost the API, and got it back without.
    package var suspect: String?
    /// The failure of the present trial, which later generations with the same settings do not renew.
    package var failure: Trial?
    /// The digests of the last settings that the machine has worked with, oldest first.
    var proven: [String]?
    var queued: Queued?
    /// By instance group.
    var sightings: [String: Sighting]?
    package var urgent: UrgentTrial?

    package init() {}

    /// Whether other machines have been told how the last trial has ended.
    package var isSettled: Bool { owed == nil && urgent == nil }

    /// Whether the machine has worked with an offer's settings before.
    func isReturn(_ offer: Offer) -> Bool {
        offer.settings.offered != offer.settings.present && proven?.contains(offer.settings.offered) == true
    }

    /// Whether some of an offer has waited already.
    func wasWaiting(_ offer: Offer) -> Bool {
        queued.map { $0.change == offer.request.change || !offer.additions.isDisjoint(with: $0.additions) } ?? false
    }

    func isSilent(_ group: String, at now: Date) -> Bool {
        sightings?[group].map { abs(now.timeIntervalSince($0.since)) >= Self.silenceTimeout } ?? false
    }

    mutating func noteWaiting(_ offer: Offer) {
        queued = Queued(change: offer.request.change, additions: offer.additions.sorted())
    }

    /// Adds to what a trial that it replaces has brought.
    mutating func noteTrial(of offer: Offer) {
        queued = Queued(
            change: offer.request.change,
            additions: offer.additions.union(queued?.additions ?? []).sorted()
        )
    }

    mutating func hear(_ reports: [String: TrialReport], of offer: Offer, at now: Date) {
        let generation = offer.request.generation
        let earlier = sightings ?? [:]
        sightings = (offer.urgency?.order ?? []).reduce(into: [:]) { sightings, group in
            let heartbeat = reports[group]?.heartbeat
            let isKnown = earlier[group].map { $0.generation == generation && $0.heartbeat == heartbeat } ?? false
            sightings[group] =
                isKnown ? earlier[group] : Sighting(generation: generation, heartbeat: heartbeat, since: now)
        }
    }

    /// Forgets the wait, once the machine leaves its present settings.
    mutating func noteDeparture(from settings: String, haveWorked: Bool) {
        failure = nil
        if haveWorked { proven = Array(((proven ?? []).filter { $0 != settings } + [settings]).suffix(10)) }
    }
}
