// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import Turns

/// One value among a generation's settings, with what it really does to a machine.
enum SimulatedSetting: Hashable, CaseIterable {
    case harmless, alsoHarmless
    /// kubelet exits.
    case fatal
    case closesEtcdPort
    /// It passes its trial, and cuts the machine off at the next boot.
    case latent
    case costsDrain
}

/// The settings of an API server.
struct SimulatedManifest: Equatable {
    enum Kind: CaseIterable { case good, exits, refusesWrites }

    var kind = Kind.good
    var version = 0

    var digest: String { "\(kind)-\(version)" }
}

struct SimulatedGeneration {
    var number = 1
    var settings: Set<SimulatedSetting> = []
    var manifest = SimulatedManifest()
    /// By the operator's clock.
    var created = Date.distantPast
    var urgency: Urgency?
    /// The settings that were first published while the API took no writes; only the judge knows that.
    var mends: Set<SimulatedSetting>?
}

extension Set<SimulatedSetting> {
    var digest: String { "s" + SimulatedSetting.allCases.map { contains($0) ? "1" : "0" }.joined() }
}

/// What is true of a machine, and what its agents keep.
final class SimulatedMachine {
    struct WayBack {
        var settings: Set<SimulatedSetting>
        var hadAPI: Bool
        var hadPeers: Bool
        var isConcluded = false
        var takenFrom: SimulatedGeneration?
    }

    /// A run of nodeup that waits for the machine to show whether it works.
    struct Attempt {
        var seen: TrialObservation
        let generation: SimulatedGeneration
        /// The head that the run has read.
        let head: Int
        var since: Date
        var isComparison = false
    }

    struct APIServer {
        var declared = SimulatedManifest()
        var handed: SimulatedManifest? = SimulatedManifest()
        /// Since when it has had that manifest and a member of etcd that serves.
        var since = Date.distantPast
        var working = SimulatedManifest()
        var hadNoWrites = false
        var tolerated, queued, failed: SimulatedManifest?
        var unansweredSince: Date?
        var downSince: Date?
        var isReleasedForUrgency = false
    }

    let name: String
    let group: String
    let isControlPlane: Bool
    /// The tick of each minute at which its timer fires.
    var offset = 0
    var clockError: TimeInterval = 0
    var isParked = false
    var isDead = false
    var hasFullDisk = false
    /// The runs that its downloads take.
    var slowRuns = 0
    var lacksStore = false

    var poweredOffUntil: Date?
    var bootTime = Date.distantPast
    var isStarting = false
    var isCutOff = false
    /// The generation that it has sealed, with the settings that it has.
    var sealed = SimulatedGeneration()
    var history: Set<Set<SimulatedSetting>> = [[]]
    var wayBack: WayBack?
    var attempt: Attempt?
    var standing = UrgentStep.Standing.passed
    var note = GateNote()
    var lastLook: (head: Int, time: Date, timeBefore: Date?)?
    var verdict: GateVerdict?
    /// Whether its last run has left something for the next one.
    var isDue = false
    var server = APIServer()
    var keeper: WaveKeeper?

    init(_ name: String, in group: String, isControlPlane: Bool = false) {
        self.name = name
        self.group = group
        self.isControlPlane = isControlPlane
    }

    var isOn: Bool { !isDead && !isParked && poweredOffUntil == nil }

    var isOnTrial: Bool { wayBack.map { $0.takenFrom == nil && !$0.isConcluded } ?? false }

    func take(_ settings: Set<SimulatedSetting>) {
        sealed.settings = settings
        if !settings.contains(.latent) { isCutOff = false }
    }
}
