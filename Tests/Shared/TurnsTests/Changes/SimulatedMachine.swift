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
    /// A hook fails, which is no reason to go back.
    case breaksHook
}

/// What the agents do to prevent a known fault; the simulation takes each out in turn, and has to find that fault.
enum Safeguard: CaseIterable {
    /// A machine has guards once its kubelet has registered, even if no run has converged.
    case guardsFromRegistration
    /// A change is judged by a look just before it, and not by the record of a rollback.
    case freshLook
    /// A static pod runs from copies of the files that it was handed over with.
    case copiedFiles
    /// A machine knows the generation of its settings, beside the one that it has read.
    case settingsGeneration
    /// A rolling update's hold ends with its generation.
    case endingHolds
}

/// The settings of an API server.
struct SimulatedManifest: Equatable {
    enum Kind: CaseIterable { case good, exits, refusesWrites }

    var kind = Kind.good
    var version = 0
    /// Whether the kind is that of a file which its flags name.
    var isInFile = false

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
        /// The generation to which it would advise a revert.
        var generation: Int
        var hadAPI = true
        var hadPeers = true
        var hadKubelet = true
        var hadHooks = true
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
        /// What it runs with if it has read other files than those it was handed over with.
        var strayKind: SimulatedManifest.Kind?
        var working = SimulatedManifest()
        var hadNoWrites = false
        var tolerated, queued, failed: SimulatedManifest?
        var unansweredSince: Date?
        var downSince: Date?
        var isReleasedForUrgency = false

        var runningKind: SimulatedManifest.Kind? { handed.map { strayKind ?? $0.kind } }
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
    /// Whether a hook has failed in each of its runs.
    var hasNeverConverged = false
    /// Whether its kubelet will not start again with any settings, so that its way back fails too.
    var hasDamagedCheckpoint = false
    var hasLostKubelet = false

    var poweredOffUntil: Date?
    var bootTime = Date.distantPast
    var isStarting = false
    var isCutOff = false
    /// The generation that it has sealed, with the settings that it has.
    var sealed = SimulatedGeneration()
    /// The generation whose settings it says that it has.
    var settingsGeneration = 1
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

    var hasKubelet: Bool { !hasLostKubelet && !sealed.settings.contains(.fatal) }

    func take(_ settings: Set<SimulatedSetting>) {
        if hasDamagedCheckpoint, settings != sealed.settings { hasLostKubelet = true }
        sealed.settings = settings
        if !settings.contains(.latent) { isCutOff = false }
    }
}
