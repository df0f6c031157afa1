// SPDX-License-Identifier: Apache-2.0
package import Core
package import KubeAPI
import NodeAPI

/// The further requests with which an ``AddonTrial`` looks at pods.
package protocol TrialCluster: AddonCluster {
    func nodes() async throws -> [JSONValue]
    /// Some fields of the items of a collection, whose path has a query.
    func items(at path: String, fields: FieldMask) async throws -> [JSONValue]
    func text(at path: String) async throws -> String
}

/// Takes an ``AddonTrial`` one step further, and says what has to be applied meanwhile.
///
/// Any control plane may do so at any time: a step is recorded, by compare-and-swap, before anything follows from it.
package struct TrialRun: Sendable {
    /// An add-on as it has last reached all its pods.
    package struct Working: Sendable {
        let addon: Addon
        let generation: Int
        /// Whether the catalogue's release of it is the one that is declared.
        let isSameVersion: Bool

        package init(addon: Addon, generation: Int, isSameVersion: Bool) {
            (self.addon, self.generation, self.isSameVersion) = (addon, generation, isSameVersion)
        }
    }

    /// What is applied in the place of the declared objects.
    struct Course {
        var objects: [JSONValue] = []
        /// Whether another look is due soon.
        var isMoving = true
    }

    private let cluster: any TrialCluster
    private let isUrgent: Bool
    /// Finds an add-on in the store by its key and digest; `nil` if no generation has it.
    private let history: @Sendable (_ key: String, _ digest: String) async throws -> Working?

    package init(
        in cluster: any TrialCluster,
        isUrgent: Bool,
        history: @escaping @Sendable (_ key: String, _ digest: String) async throws -> Working?
    ) {
        (self.cluster, self.isUrgent, self.history) = (cluster, isUrgent, history)
    }

    /// `nil` if the add-on is applied as it is declared.
    func course(
        of addon: Addon,
        recorded record: AddonInventory.Record?,
        at revision: AddonSet.Revision?,
        now: Int
    ) async throws -> Course? {
        guard addon.isCarrier, let record, let last = record.digest else { return nil }
        let digest = addon.digest
        guard last != digest || record.trial != nil else { return nil }
        var (working, isKnown) = (Working?.none, true)
        // Without the store a change still gets its trial, and can still be stopped.
        do { working = try await history(addon.key, last) } catch { isKnown = false }
        let sights = try await look(at: addon, now: now)
        var trial = record.trial
        if let current = trial, current.digest == digest, !isUrgent || current.stage == .trusted {
            switch current.next(seeing: sights, areApplied: record.failure == nil, at: now) {
            case .wait: break
            case .become(let next): trial = next
            case .fail(let reason, let pod): trial?.verdict = .init(reason: reason, log: await log(of: pod))
            case .finish: trial = nil
            }
        } else {
            let isTrusted = isUrgent || last == digest || working?.addon.essence == addon.essence
            trial = AddonTrial(
                digest: digest,
                stage: isTrusted ? .trusted : .trying,
                before: sights,
                after: trial,
                at: now
            )
            if trial?.parts.isEmpty == true { trial = nil }
        }
        if let working, trial?.verdict != nil {
            trial?.verdict?.workingGeneration = working.generation
            // A newer release may have converted what the older one would read.
            trial?.verdict?.isTakenBack = working.isSameVersion && !addon.hasOtherImages(than: working.addon)
        }
        if trial != record.trial {
            // Only objects that have reached their pods become the working ones.
            let reached = trial == nil && record.trial?.digest == digest ? digest : last
            guard try await replace(record, of: addon, by: trial, working: reached, at: revision) else {
                return Course()
            }
        }
        guard let trial else { return nil }
        for pod in sights.flatMap(trial.doomed) where record.failure == nil {
            let reference = ObjectReference(apiVersion: "v1", kind: "Pod", namespace: pod.namespace, name: pod.name)
            try await cluster.remove(reference)
        }
        guard trial.verdict?.isTakenBack == true else {
            // The old pods may read the originals.
            let copied = addon.originals.keys
            let objects = addon.objects.filter { $0["kind"] != "ConfigMap" || !copied.contains($0.objectName) }
            let isMoving = trial.verdict == nil || !isKnown
            return Course(objects: paced(objects, of: digest, by: trial, sights), isMoving: isMoving)
        }
        guard let working else { return Course(isMoving: !isKnown) }
        let isBack = sights.allSatisfy { trial.parts[$0.name] == nil || $0.runs(last) && $0.isCurrent }
        return Course(objects: paced(working.addon.objects, of: last, by: trial, sights), isMoving: !isBack)
    }

    private func look(at addon: Addon, now: Int) async throws -> [WorkloadSight] {
        let workloads = try addon.objects.filter(Addon.isPaced).map { try ObjectReference($0) }
        let nodes = try await cluster.nodes()
        var sights: [WorkloadSight] = []
        for workload in workloads {
            if let sight = try await WorkloadSight(of: workload, among: nodes, in: cluster, at: now) {
                sights.append(sight)
            }
        }
        return sights
    }

    private func paced(
        _ objects: [JSONValue],
        of digest: String,
        by trial: AddonTrial,
        _ sights: [WorkloadSight]
    ) -> [JSONValue] {
        objects.map { object in
            guard let name = (try? ObjectReference(object))?.description, trial.parts[name] != nil,
                let sight = sights.first(where: { $0.name == name })
            else { return object }
            let marks = JSONValue.object([WorkloadSight.annotation: .string(digest)])
            return trial.pacing(object, seeing: sight).overlaid(with: ["metadata": ["annotations": marks]])
        }
    }

    /// Whether the record was still as it had been read; otherwise another control plane has been faster.
    private func replace(
        _ record: AddonInventory.Record,
        of addon: Addon,
        by trial: AddonTrial?,
        working digest: String,
        at revision: AddonSet.Revision?
    ) async throws -> Bool {
        var isOurs = false
        try await AddonInventory.change(in: cluster) { inventory in
            let found = inventory.addons[addon.key]
            isOurs =
                revision?.isOlder(than: inventory.revision) != true && found?.trial == record.trial
                && found?.digest == record.digest
            guard isOurs else { return }
            inventory.addons[addon.key]?.trial = trial
            inventory.addons[addon.key]?.digest = digest
        }
        return isOurs
    }

    /// It has to be read before the pod is replaced, and must not keep that from happening.
    private func log(of pod: PodSight?) async -> [String] {
        guard let pod, let container = pod.culprit else { return [] }
        let path = "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)/log?container=\(container)&tailLines=5"
        do {
            return try await cluster.text(at: path).split(separator: "\n").suffix(5).map { String($0.prefix(400)) }
        } catch {
            return [String("(it could not be read: \(error))".prefix(400))]
        }
    }
}
