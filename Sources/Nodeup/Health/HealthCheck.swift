// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS

/// The one definition of a working machine; every verdict on one comes from here.
struct HealthCheck {
    /// What is asked of the API server.
    enum Scope { case machine, lease, node }

    var context: ProbeContext
    let scope: Scope
    /// The subjects that do not count.
    var ignored: [String] = []
    /// How long a run waits for a verdict.
    var timeout = Duration.seconds(120)
    /// Adds to the symptoms of each look.
    var amend: ([Symptom]) async -> [Symptom] = { $0 }
    /// Is told of each look after which a run goes on waiting.
    var onWait: (Diagnosis) async -> Void = { _ in }
    var paths = PathProbe()
    private var services = ServiceProbe()
    private(set) var lastUnits: [RunningUnit] = []
    /// When each present symptom was first seen, by its subject.
    private var onsets: [String: Duration] = [:]

    init(_ context: ProbeContext, scope: Scope = .lease) {
        self.context = context
        self.scope = scope
    }

    /// Whether the services and the paths are as the last look has found them, which is far cheaper to tell than another look.
    func isUnchanged() async -> Bool {
        do {
            guard try await paths.isUnchanged(in: context) else { return false }
            return try await RunningUnit.read(context.required.units, with: context.runner) == lastUnits
        } catch {
            // The look that follows reports an error.
            return false
        }
    }

    mutating func look() async -> Diagnosis {
        var diagnosis = Diagnosis(symptoms: await amend(symptoms()).filter { !ignored.contains($0.subject) })
        let now = context.uptime()
        let earlier = exchange(&onsets, with: [:])
        for symptom in diagnosis.symptoms {
            if symptom.kind == .starting { diagnosis.pending.append(symptom) }
            guard case .fault(let grace) = symptom.kind else { continue }
            let onset = earlier[symptom.subject] ?? now
            onsets[symptom.subject] = onset
            if now - onset >= grace { diagnosis.faults.append(symptom) } else { diagnosis.pending.append(symptom) }
        }
        return diagnosis
    }

    /// Looks and repairs until a diagnosis is final; if the time runs out, the last one says what is still unknown.
    ///
    /// Without a `node`, it only looks.
    mutating func settle(
        on node: (any NodeWriter)?,
        clock: any Clock<Duration>,
        until isFinal: (Diagnosis) -> Bool
    ) async throws -> Diagnosis {
        let start = context.uptime()
        var tried: Set<String> = []
        var seen: [String] = []
        while true {
            let diagnosis = await look()
            let hasFailed = diagnosis.faults.contains(where: \.concernsSettings)
            if hasFailed || isFinal(diagnosis) || context.uptime() - start >= timeout { return diagnosis }
            await onWait(diagnosis)
            let due = diagnosis.symptoms.filter { seen.contains($0.subject) && tried.insert($0.subject).inserted }
            if let node { await Self.repair(due, on: node) }
            seen = diagnosis.repairs
            try await clock.sleep(for: .seconds(3))
        }
    }

    /// Callers pass what two looks have found, since one may catch a pod that is just coming or going.
    ///
    /// A repair that fails leaves its symptom, which then becomes a fault.
    static func repair(_ symptoms: [Symptom], on node: any NodeWriter) async {
        for symptom in symptoms {
            do {
                try await symptom.repair?(node)
                if symptom.kind != .maintenance { Console.error("nodeup: repaired: \(symptom.failure.message)") }
            } catch {
                Console.error("nodeup: cannot repair: \(symptom.failure.message): \(error)")
            }
        }
    }

    /// Causes come before their effects.
    private mutating func symptoms() async -> [Symptom] {
        let context = context
        var found = await probe("the network", NetworkProbe(context: context).symptoms)
        found += await probe("the disks", DiskProbe(context: context).symptoms)
        found += await probe("the certificates", CertificateProbe(context: context).symptoms)
        var units: [RunningUnit] = []
        found += await probe("the services") {
            units = try await RunningUnit.read(context.required.units, with: context.runner)
            return []
        }
        lastUnits = units
        for unit in units {
            if let symptom = await services.symptom(of: unit, in: context) { found.append(symptom) }
        }

        let steady = units.filter { unit in unit.isActive && !found.contains { $0.subject == unit.name } }
        if steady.contains(where: { $0.name == context.required.runtime }) {
            found += await probe("the runtime", RuntimeProbe(context: context).symptoms)
            found += await probe("the rules of add-ons", AddonChainProbe(context: context).symptoms)
        }
        var reachesAPI = false
        if let unit = steady.first(where: { $0.name == NodeRequirements.kubelet }) {
            let kubelet = KubeletProbe(context: context, unit: unit)
            found += await probe("kubelet", kubelet.localSymptoms)
            if scope != .machine {
                found += await kubelet.remoteSymptoms(readsNode: scope == .node)
                reachesAPI = !found.contains { $0.subject == KubeletProbe.Subject.api }
            }
        }
        found += await probe("the static pods", StaticPodProbe(context: context).symptoms)
        found += await probe("the firewall", FirewallProbe(context: context).symptoms)
        found += await probe("the name servers") { try await NameServerNote.symptoms(on: context.node) }
        var paths = paths
        found += await probe("the paths") { try await paths.symptoms(in: context, of: units, reachesAPI: reachesAPI) }
        self.paths = paths
        return found
    }

    /// What cannot be checked has not passed.
    private func probe(_ subject: String, _ body: () async throws -> [Symptom]) async -> [Symptom] {
        do {
            return try await body()
        } catch {
            let failure = Failure(
                .transient,
                code: "check-failed",
                "nodeup cannot check \(subject)",
                hint: await context.remedy(after: NodeupService.monitor, isSeen: false),
                cause: error
            )
            return [Symptom(.fault(after: .seconds(60)), of: subject, failure)]
        }
    }
}
