// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
package import NodeAPI

/// Who may disturb a machine at the moment.
///
/// It changes only by compare-and-swap, before the deed that it allows.
///
/// - Shape: JSON in an annotation of the Lease `kopslite-turn`.
package struct TurnState: Codable, Sendable, Equatable {
    /// Manifests that have failed on a control plane, or whose trial has never ended.
    package struct FailedChange: Codable, Sendable, Equatable {
        package let machine: String
        package let purpose: Turn.Purpose
        package let change: String
    }

    /// A worker's place in a wave.
    package struct Grant: Codable, Sendable, Equatable {
        package let change: String
        let generation: Int
        let since: Date
        /// The label of the worker's group; `nil` from older releases.
        var group: String?
        /// Whether a control plane could connect to its kubelet before the change, and whether one has afterwards.
        package internal(set) var wasReached: Bool?
        package internal(set) var isReached: Bool?
    }

    /// They all belong to one machine.
    package internal(set) var turns: [Turn] = []
    package internal(set) var failures: [FailedChange] = []
    /// The last manifests that have worked in a turn, by its purpose.
    var passed: [String: String] = [:]
    /// By machine.
    package internal(set) var grants: [String: Grant] = [:]
    /// Why the other workers wait, in words for their reports, by instance group.
    package internal(set) var obstacles: [String: String] = [:]

    package init() {}

    package var report: TurnReport? {
        turns.first.map { TurnReport(machine: $0.machine, purposes: turns.map(\.purpose.text), since: $0.since) }
    }

    package func turn(for purpose: Turn.Purpose, of machine: String) -> Turn? {
        turns.first { $0.machine == machine && $0.purpose == purpose }
    }

    /// Whether a machine has begun a trial that has not passed.
    package func isUnfinished(_ purpose: Turn.Purpose, on machine: String) -> Bool {
        turn(for: purpose, of: machine) != nil || failures.contains { $0.machine == machine && $0.purpose == purpose }
    }

    package func hasPassed(_ change: String, for purpose: Turn.Purpose) -> Bool { passed[purpose.rawValue] == change }

    /// Why a machine cannot have the turn, as far as this state tells.
    func objection(to turn: Turn, among nodes: [TrialNode], rules: Set<TurnRule>) -> Obstacle? {
        let failure = failures.first {
            $0.purpose == turn.purpose && $0.change == turn.change && $0.machine != turn.machine
        }
        if let failure, rules.contains(.failedManifests) {
            let isThere = nodes.contains { $0.name == failure.machine }
            return isThere ? .failed(on: failure.machine) : .abandoned(by: failure.machine)
        }
        guard rules.contains(.oneControlPlane), let report, report.machine != turn.machine else { return nil }
        return .taken(report)
    }

    mutating func add(_ turn: Turn) {
        guard let index = turns.firstIndex(where: { $0.machine == turn.machine && $0.purpose == turn.purpose }) else {
            return turns.append(turn)
        }
        let since = turns[index].since
        turns[index] = turn
        turns[index].since = since
    }

    mutating func end(_ purpose: Turn.Purpose, of machine: String) {
        turns.removeAll { $0.machine == machine && $0.purpose == purpose }
    }

    mutating func fail(_ change: String, for purpose: Turn.Purpose, on machine: String) {
        end(purpose, of: machine)
        let failure = FailedChange(machine: machine, purpose: purpose, change: change)
        guard !failures.contains(failure) else { return }
        // Those of deleted machines would otherwise pile up.
        failures = failures.filter { $0.machine != machine || $0.purpose != purpose }.suffix(20) + [failure]
    }

    /// Ends the turns that have lasted too long, and the trials of machines that are not among the Nodes.
    mutating func expire(among nodes: [TrialNode], age: (Date) -> TimeInterval) {
        for turn in turns {
            let isTrial = turn.purpose.triesManifests || turn.purpose == .settings
            let isOrphaned = isTrial && !nodes.contains { $0.name == turn.machine }
            guard isOrphaned || age(turn.renewed) >= turn.purpose.timeout else { continue }
            end(turn.purpose, of: turn.machine)
            if let change = turn.change { fail(change, for: turn.purpose, on: turn.machine) }
        }
    }
}
