// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials
package import NodeAPI

/// The current generation, as it compares with what a machine has.
package struct Offer: Sendable {
    package enum Disruption: Sendable { case nothing, drain, replacement }

    /// What the machine would ask for.
    package var request: Trial
    /// By the operator's clock.
    package var created: Date
    package var urgency: Urgency?
    /// Whether the machine has yet to follow the generation.
    package var isNew = true
    /// Whether it changes settings or agents that have to be tried.
    package var needsTrial = true
    package var disruption = Disruption.nothing
    /// Whether it takes a control plane to an earlier minor, or a worker to one that some API server has not reached.
    package var breaksVersionOrder = false
    /// The digests of the settings that can go back, in the generation and on the machine.
    package var settings: (offered: String, present: String)
    /// The digests of the single values that the machine does not have yet.
    package var additions: Set<String> = []

    package init(_ request: Trial, created: Date, settings: (offered: String, present: String)) {
        self.request = request
        self.created = created
        self.settings = settings
    }

    var needsTurn: Bool { needsTrial || disruption != .nothing }
}

/// All that ``GateStep`` goes by; what costs a request is `nil` until a step has asked for it.
package struct GateObservation: Sendable {
    package enum Position: Sendable, Equatable {
        case worker, onlyControlPlane
        /// One of several, in this instance group.
        case controlPlane(String)
    }

    /// A trial that has no verdict yet.
    package struct RunningTrial: Sendable {
        /// The digest of the settings that it would go back to.
        let wayBack: String
        /// Whether the offer costs no more than that way back, for which the machine needs no drain either.
        let coversDrain: Bool

        package init(wayBack: String, coversDrain: Bool) {
            self.wayBack = wayBack
            self.coversDrain = coversDrain
        }
    }

    /// What protokube has seen of the machine's own API server.
    package struct LocalServer: Sendable {
        /// Since when it is not ready, across reboots; `nil` if it is, or protokube does not say.
        var downSince: Date?
        /// Whether it has failed, and has no settings left to go back to.
        var isBroken: Bool

        package init(downSince: Date? = nil, isBroken: Bool = false) {
            self.downSince = downSince
            self.isBroken = isBroken
        }
    }

    package let offer: Offer
    package let position: Position
    package let bootTime: Date
    /// Whether this is the first run after a boot.
    package var isStarting = false
    /// Whether that boot was not ordered, so that it may stand in for a drain.
    package var isAtBoot = false
    /// Whether an operator is present, or a nodeup goes on in the turn of its predecessor.
    package var isAttended = false
    package var trial: RunningTrial?
    /// When the machine has last found an older generation in the store; `nil` if not since its boot.
    package var previousLook: Date?

    var now = Date.distantPast
    var server = LocalServer()
    /// Whether the downloads and pulls have succeeded.
    var isPrepared: Bool?
    var answer: TurnAnswer?
    /// Whether any API server answers reads.
    var reachesAPI: Bool?
    /// Whether the machine's own API server is ready.
    var serves: Bool?
    /// What the other control planes say of this generation, by instance group.
    var reports: [String: TrialReport]?
    /// Whether the machine has reported that it begins.
    var hasAnnounced = false
    var pauses = 0

    package init(of offer: Offer, at position: Position, bootTime: Date) {
        self.offer = offer
        self.position = position
        self.bootTime = bootTime
    }

    /// Whether the machine has found an older generation while its own API server was down already.
    var wasDownBeforePublication: Bool {
        guard let previousLook, let downSince = server.downSince else { return false }
        return previousLook > downSince
    }

    /// Clocks may differ, so the time of publication decides only if the machine has not seen the order of events.
    var wasPublishedDuringOutage: Bool {
        let start = server.downSince ?? bootTime
        if let previousLook, previousLook > start { return true }
        return offer.created > start && offer.created < now + 60
    }
}

/// What the API has said to a request for a turn.
package enum TurnAnswer: Sendable, Equatable {
    case granted
    case refused(Obstacle)
    /// The error of the request.
    case missing(String)
}
