// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// The annotation by which released nodeups elect a canary; it is read from them, and written for them.
enum ReleasedMark: Sendable, Equatable {
    case trying(String)
    case working(String)
    case failed(String, generation: Int)

    static let annotation = "kopslite.io/kubelet-settings"
    /// Keeps them from beginning a trial during a turn that tries no settings.
    static let turn = ReleasedMark.trying("turn")

    init?(_ text: String) {
        let words = text.split(separator: " ").map(String.init)
        switch (words.first, words.count) {
        case ("trying", 2): self = .trying(words[1])
        case ("working", 2): self = .working(words[1])
        case ("trying", 4): self = .failed(words[1], generation: Int(words[3]) ?? 0)
        default: return nil
        }
    }

    init?(_ trial: Trial) {
        switch trial.phase {
        case .trying, .checking: self = .trying(trial.kubeletSettings)
        case .passed: self = .working(trial.kubeletSettings)
        case .failed: self = .failed(trial.kubeletSettings, generation: trial.generation)
        case .waiting, .withdrawn: return nil
        }
    }

    var encoded: JSONValue {
        switch self {
        case .trying(let settings): .string("trying \(settings)")
        case .working(let settings): .string("working \(settings)")
        case .failed(let settings, let generation): .string("trying \(settings) failed \(generation)")
        }
    }

    /// They look at the Nodes with this label first, and would overlook a failure without it.
    var labels: [String: JSONValue] {
        guard case .failed(let settings, _) = self else { return [:] }
        return ["kopslite.io/canary-of": .string(settings)]
    }

    /// What the mark says of a machine, on whose behalf a ``ReleasedHold`` may have made a request.
    func trial(after request: Trial?) -> Trial? {
        let (phase, settings, generation): (Trial.Phase, String, Int) =
            switch self {
            case .trying(let settings): (.trying, settings, 0)
            case .working(let settings): (.passed, settings, 0)
            case .failed(let settings, let generation): (.failed, settings, generation)
            }
        guard self != Self.turn else { return nil }
        if var request {
            guard request.phase != .waiting, request.kubeletSettings == settings else { return nil }
            request.phase = phase
            return request
        }
        var trial = Trial(phase, of: settings, kubeletSettings: settings, generation: generation, since: .distantPast)
        trial.isReleased = true
        return trial
    }
}

extension TrialNode {
    /// A released nodeup does not say when it begins unless it is the canary, and nothing if it has nothing to do.
    func isOnReleasedTrial(at now: Date) -> Bool {
        guard let trial else { return false }
        return mark == .trying(trial.kubeletSettings) || abs(now.timeIntervalSince(trial.since)) < 240
    }

    /// Whether a released nodeup has been let go for a generation and says that it still waits; it will begin unannounced.
    func isAboutToBegin(_ request: Trial) -> Bool {
        guard let trial, trial.isReleased == true, trial.hasBegun, isReady, case .working? = mark else { return false }
        return trial.generation == request.generation
    }
}
