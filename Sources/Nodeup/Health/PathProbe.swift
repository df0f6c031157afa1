// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS

/// Asks whether packets pass: on our pod network it reads what `nodeup network` has found, and on another it tries from the host.
struct PathProbe {
    private typealias Subject = PathReport.Subject

    /// A change that is on trial.
    struct Change {
        let applied: Duration
        /// The subjects of the paths that worked before it; `nil` if the machine could not look.
        let formerPaths: [String]?
    }

    var change: Change?
    /// The subjects of the paths that the last look has seen working.
    private(set) var working: [String] = []
    private var lastFindings: [PathReport.Finding] = []
    /// Since when the host reaches Services; `nil` if it never has.
    private var servedSince: Duration?
    private var hasReachedPod = false

    /// Whether the findings are those of the last look.
    func isUnchanged(in context: ProbeContext) async throws -> Bool {
        let report: PathReport? = try await context.node.note(at: PathReport.path)
        return context.inputs.config.network.hasExternalCNI == true || Self.telling(report) == lastFindings
    }

    mutating func symptoms(
        in context: ProbeContext,
        of units: [RunningUnit],
        reachesAPI: Bool
    ) async throws -> [Symptom] {
        working = []
        let isOurs = context.inputs.config.network.hasExternalCNI != true
        let name = isOurs ? NodeupService.network : NodeRequirements.kubelet
        guard let unit = units.first(where: { $0.name == name && $0.isActive }), isOurs || reachesAPI else { return [] }
        let found = try await isOurs ? reported(by: unit, in: context) : tried(beside: unit, in: context)
        guard let former = change?.formerPaths else { return found }
        // What did not work before keeps no trial open, and counts against none.
        return found.compactMap { symptom in
            var symptom = symptom
            symptom.concernsSettings = former.contains(symptom.subject)
            let isOpen = [.starting, .unknown].contains(symptom.kind) && symptom.subject.hasPrefix(Subject.prefix)
            return isOpen && !symptom.concernsSettings ? nil : symptom
        }
    }

    private static func telling(_ report: PathReport?) -> [PathReport.Finding] {
        report?.findings.filter { $0.state != .suspected } ?? []
    }

    private mutating func reported(by unit: RunningUnit, in context: ProbeContext) async throws -> [Symptom] {
        let report: PathReport? = try await context.node.note(at: PathReport.path)
        lastFindings = Self.telling(report)
        let now = context.uptime()
        guard let report, report.written >= unit.started, now - report.written < .seconds(90) else {
            let failure = Failure(
                .transient,
                code: "probe-unavailable",
                "nodeup has not tried whether packets pass",
                hint: "see journalctl -u nodeup-network"
            )
            return [Symptom(now - unit.started < .seconds(120) ? .unknown : .warning, of: "probes", failure)]
        }
        working = report.working
        var symptoms = report.findings.compactMap(symptom)
        if let change, report.proven < change.applied {
            let failure = Failure(.waiting, code: "probe-pending", "no packets have been tried since the change")
            symptoms.append(Symptom(.starting, of: "probes", failure))
        }
        return symptoms
    }

    private func symptom(of finding: PathReport.Finding) -> Symptom? {
        let hasWorked = change?.formerPaths?.contains(finding.subject) == true
        let kind: Symptom.Kind
        switch finding.state {
        case .fault: kind = .fault(after: .zero)
        case .shared: kind = hasWorked ? .fault(after: .zero) : .warning
        case .warning: kind = .warning
        case .suspected where !hasWorked: return nil
        case .pending, .suspected: kind = .starting
        }
        let failure = finding.failure
        return Symptom(
            kind,
            of: finding.subject,
            Failure(.transient, code: failure.code, failure.message, hint: failure.hint)
        )
    }

    /// Not every pod network serves the host, so only a path that has worked can fail.
    private mutating func tried(beside kubelet: RunningUnit, in context: ProbeContext) async throws -> [Symptom] {
        let network = context.inputs.config.network
        let now = context.uptime()
        let isYoung = now - kubelet.started < .seconds(300)
        guard try await context.connects(network.apiServiceAddress, 443) else {
            let failure = Failure(
                .transient,
                code: "path-broken",
                "it does not reach the API's Service at \(network.apiServiceAddress), although it reaches the API server",
                hint: "see whether kube-proxy and the pod network's agent run on it, and check its firewall"
            )
            let hasWorked = servedSince != nil || change?.formerPaths?.contains(Subject.services) == true
            let kind: Symptom.Kind = hasWorked ? .fault(after: .seconds(70)) : isYoung ? .unknown : .warning
            return [Symptom(kind, of: Subject.services, failure)]
        }
        working = [Subject.services]
        let since = servedSince ?? now
        servedSince = since
        // An agent may be ready before it forwards. A NetworkPolicy may keep the host from DNS, so this only delays.
        guard isYoung, !hasReachedPod, now - since < .seconds(45) else { return [] }
        hasReachedPod = try await context.connects(network.dnsAddress, 53)
        let failure = Failure(.waiting, code: "probe-pending", "it has not reached a pod of the cluster's DNS yet")
        return hasReachedPod ? [] : [Symptom(.unknown, of: Subject.prefix + "DNS", failure)]
    }
}
