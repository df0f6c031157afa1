// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Core
package import FoundationEssentials
import Machines
import StateStore

/// What `status` shows: `validate`'s report, and the facts that it was made from; what is `nil` could not be read.
package struct ClusterStatus: Sendable {
    package enum Verdict: String, Sendable {
        case ready
        case notReady = "not-ready"
        /// Only a longer wait would tell.
        case unknown
    }

    /// How long a server that may be down is waited for.
    private static let patience = Duration.seconds(2)

    package let cluster: String
    package let taken: Date
    package var report: ValidationReport
    /// What `validate` would go on to examine.
    package let doubts: [ValidationReport.Problem]
    package let machines: [MachineStatus]
    /// Whether the cloud has told which machines there are.
    package let hasAllMachines: Bool
    /// One line for each change that is under way.
    package let changes: [String]?
    package let addons: [AddonSurvey.Row]?
    /// Those that something keeps from starting come first.
    package let waitingPods: [WaitingPod]?
    package let backup: BackupStatus?
    /// Whether machines are taking a generation.
    private let isSpreading: Bool

    package init(of cluster: ResolvedCluster, in repository: ClusterRepository, _ world: any World) async throws {
        async let copies = BackupStatus.copies(of: cluster, in: repository, within: Self.patience, world)
        let whole = try await ClusterObservation.take(
            of: cluster,
            repository: repository,
            world: world,
            patience: Self.patience
        )
        let validation = ClusterValidation(cluster: cluster, observation: whole)
        var report = ValidationReport(of: validation, in: repository, judgesPolicies: true)
        try await report.audit(beside: whole, of: cluster, in: repository, world)
        let observation = validation.observation
        let spread = Self.spread(in: validation)
        (self.cluster, taken, self.report) = (cluster.name, whole.taken, report)
        doubts = observation.paths.flatMap(\.doubts)
        machines = MachineStatus.all(in: validation, judgedBy: report)
        hasAllMachines = observation.cloudFailure == nil
        isSpreading = spread != nil
        changes = Self.changes(in: validation, beside: spread)
        addons = observation.addons?.rows
        let pods = observation.pods.compactMap(WaitingPod.init)
        waitingPods =
            observation.hasPods ? pods.sorted { ($0.isStuck ? 0 : 1, $0.name) < ($1.isStuck ? 0 : 1, $1.name) } : nil
        backup = BackupStatus(of: validation, beside: repository.store.url, copies: await copies)
    }

    package var verdict: Verdict { !report.isValid ? .notReady : doubts.isEmpty ? .ready : .unknown }

    /// The problems, with causes before their effects.
    package var problems: [ValidationReport.Problem] {
        Self.ordered(report.problems) { problem in
            if problem.kind == "Machine", problem.unreadyNode == nil { return "Agent" }
            return problem.kind
        }
    }

    /// The doubts, the warnings and what deleted machines have left, in the order in which to attend to them.
    package var warnings: [ValidationReport.Problem] {
        doubts + Self.ordered(report.warnings, by: \.kind) + report.leftovers
    }

    /// The advice of the first finding; `nil` if there is nothing to do.
    package var next: String? {
        if verdict == .ready, isSpreading, !report.warnings.contains(where: { $0.kind == "RollingUpdate" }) {
            return "wait for the change to reach every machine: kopslite watch cluster \(cluster)"
        }
        guard let first = problems.first ?? warnings.first else { return nil }
        if first.kind == "RollingUpdate" {
            return
                "wait for the rolling update; if its command has ended, see kopslite rolling-update cluster \(cluster)"
        }
        // A finding says what is wrong, and after a semicolon what helps.
        let advice = first.message.split(separator: "; ", maxSplits: 1).dropFirst().first
        if let advice { return first.name == cluster ? String(advice) : "\(first.subject): \(advice)" }
        return first.kind == "API"
            ? "check that the control plane runs and can be reached from here; see journalctl -u protokube on it"
            : "see kopslite validate cluster \(cluster)"
    }

    /// `Agent` stands for a machine's problem that leaves its Node ready, or follows from one that is not.
    private static let kinds = [
        "Identity", "Cloud", "RollingUpdate", "Change", "Machine", "Node", "Agent", "Store", "Etcd", "InstanceGroup",
        "API", "Version", "Backup",
    ]

    private static func ordered(
        _ findings: [ValidationReport.Problem],
        by kind: (ValidationReport.Problem) -> String
    ) -> [ValidationReport.Problem] {
        func rank(_ finding: ValidationReport.Problem) -> Int {
            kinds.firstIndex(of: kind(finding)) ?? kinds.count + (finding.kind == "Pod" ? 1 : 0)
        }
        return findings.sorted { rank($0) < rank($1) }
    }

    /// How far the current generation has come; a machine that has taken it and failed later holds up no change.
    private static func spread(in validation: ClusterValidation) -> String? {
        guard let progress = validation.progress, let summary = progress.change.summary else { return nil }
        let board = validation.observation.board
        let isApplying = validation.unfinishedMachines().contains {
            board.report(of: "nodeup", on: $0.name)?.faults.isEmpty == true
        }
        guard progress.change.hasTurns || !validation.laggards.isEmpty || isApplying else { return nil }
        return summary + (validation.observation.lastChange.map { " (\($0))" } ?? "")
    }

    private static func changes(in validation: ClusterValidation, beside spread: String?) -> [String]? {
        let (observation, versions) = (validation.observation, ClusterVersions(validation.cluster))
        var lines = [spread].compactMap(\.self)
        let rollout = observation.rollout.filter { $0.kind == "RollingUpdate" }
        lines += rollout.map { "the rolling update \($0.message)" }
        if let emulated = versions.emulated {
            lines.append(
                "the upgrade to \(versions.kubernetes) is not finished, and still emulates \(emulated.minorText)"
            )
        }
        lines += observation.addonChanges.unfinished.map(\.message)
        lines += validation.takeoverWarnings().map { "the takeover from kops \($0.message)" }
        let isKnown =
            observation.hasAllReports && rollout == observation.rollout
            && (observation.generation != nil || observation.isWhole)
        return lines.isEmpty && !isKnown ? nil : lines
    }
}
