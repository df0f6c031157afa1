// SPDX-License-Identifier: Apache-2.0

/// Whether a machine works, as nodeup has found by looking at what runs on it.
package struct HealthReport: Codable, Sendable, Equatable {
    package enum Verdict: String, Codable, Sendable {
        case passed, failed, unknown
    }

    package var verdict: Verdict
    /// Why it has not passed, with the likeliest cause first.
    package var reasons: [AgentFailure]
    /// What does no harm yet.
    package var warnings: [AgentFailure]
    /// Whether the verdict is unknown only because services have yet to stay up; `nil` means no.
    package var hasPassedOnce: Bool?

    package init(_ verdict: Verdict, reasons: [AgentFailure] = [], warnings: [AgentFailure] = []) {
        self.verdict = verdict
        self.reasons = reasons
        self.warnings = warnings
    }
}

extension AgentStatus {
    /// What is known to keep the machine from working.
    package var faults: [AgentFailure] { health?.verdict == .failed ? health?.reasons ?? [] : [] }
}

extension AgentFailure {
    package static let controlPlaneRollbackCode = "control-plane-rolled-back"
    package static let etcdRollbackCode = "etcd-rolled-back"
    package static let lostAddressCode = "address-missing"
    /// Packets are lost, and this machine is to blame.
    package static let pathCode = "path-broken"
    /// Packets are lost between this machine and another, and either may be to blame.
    package static let pairCode = "path-broken-between"
    package static let kubeletPortCode = "kubelet-port-closed"
    package static let copyCode = "two-machines"
    package static let blockedChangeCode = "control-plane-change-blocked"

    /// Whether a control plane keeps its former settings until an operator corrects the new ones.
    package var rejectsChange: Bool {
        [Self.controlPlaneRollbackCode, Self.etcdRollbackCode, Self.blockedChangeCode].contains(code)
    }

    /// The code, the message and the remedy.
    package var summary: String { "[\(code)] \(message)" + (hint.isEmpty ? "" : "; \(hint)") }
}
