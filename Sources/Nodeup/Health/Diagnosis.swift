// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// The symptoms of one look, and what they amount to.
struct Diagnosis: Sendable {
    var symptoms: [Symptom] = []
    /// Those that have lasted for too long.
    var faults: [Symptom] = []
    /// Those that a later look will decide.
    var pending: [Symptom] = []

    var report: HealthReport {
        let doubts = pending + symptoms.filter { $0.kind == .unknown }
        var report = HealthReport(
            !faults.isEmpty ? .failed : doubts.isEmpty ? .passed : .unknown,
            reasons: (faults.isEmpty ? doubts : faults).prefix(5).map { AgentFailure($0.failure) },
            warnings: symptoms.filter { $0.kind == .warning }.prefix(5).map { AgentFailure($0.failure) }
        )
        if report.verdict == .unknown, doubts.allSatisfy(\.isRecentStart) { report.hasPassedOnce = true }
        return report
    }

    /// The subjects of the symptoms that have a repair.
    var repairs: [String] { symptoms.filter { $0.repair != nil }.map(\.subject) }
}

extension AgentStatus {
    /// Takes a verdict on the generation that the machine runs.
    mutating func note(_ report: HealthReport) {
        health = report
        var working = workingGenerations ?? []
        if let generation = runningGeneration, phase == .converged, report.verdict != .unknown {
            working = working.filter { $0 != generation } + (report.verdict == .passed ? [generation] : [])
        }
        workingGenerations = working.suffix(5)
    }
}
