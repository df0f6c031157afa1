// SPDX-License-Identifier: Apache-2.0
import Addons
package import ClusterAPI
import Core
import KubeAPI
package import StateStore

/// The changes of the add-ons that carry the pod network, Services or DNS, as far as they have not reached all pods.
package struct AddonChanges: Sendable {
    /// Those that protokube has stopped or taken back.
    package private(set) var failed: [ValidationReport.Problem] = []
    /// Those that are on their way.
    package private(set) var unfinished: [ValidationReport.Problem] = []

    package init() {}

    package init(of generation: Generation, in api: any KubernetesAPI, cluster: ResolvedCluster) async throws {
        let stored = try await api.get("/api/v1/namespaces/kube-system/configmaps/\(AddonInventory.reference.name)")
        for (key, record) in try AddonInventory(stored).addons.sorted(by: { $0.key < $1.key }) {
            let name = AddonIndex.objectName(of: key)
            guard record.digest != nil, generation.manifest.objects[name] != nil,
                try Addon(key: key, json: Array("[]".utf8)).isCarrier
            else { continue }
            let addon = try Addon(key: key, json: await generation.object(named: name))
            // The verdict on an earlier generation says nothing about this one.
            let trial = record.trial.flatMap { $0.digest == addon.digest ? $0 : nil }
            let isOverruled = generation.manifest.urgency != nil
            if let verdict = trial?.verdict, !isOverruled {
                failed.append(Self.problem(of: addon.name, verdict, in: cluster))
            } else if record.trial != nil || record.digest != addon.digest {
                let place = trial == nil ? "is not applied yet" : trial?.stage == .trying ? "is on trial" : "is rolling"
                let message = "the add-on \(addon.name) of generation \(generation.number) \(place)"
                unfinished.append(.init(kind: "Addon", name: addon.name, message: message))
            }
        }
    }

    private static func problem(
        of name: String,
        _ verdict: AddonTrial.Verdict,
        in cluster: ResolvedCluster
    ) -> ValidationReport.Problem {
        let remedy =
            verdict.workingGeneration.map {
                "the spec still has it, so correct that, or run \(cluster.advice.reverting(to: $0))"
            }
            ?? "correct the spec, and run kopslite update cluster \(cluster.name) --yes"
        return .init(
            kind: "Addon",
            name: name,
            message: "the change of the add-on \(name) \(verdict.summary); \(remedy)".onOneLine,
            needsOperator: true,
            revertTo: verdict.workingGeneration
        )
    }
}

extension AddonTrial.Verdict {
    /// What has become of the change, and why.
    var summary: String {
        let lines = log.isEmpty ? "" : "; its log ends with: \(log.joined(separator: " | "))"
        return "has been \(isTakenBack ? "taken back" : "stopped"), since \(reason)\(lines)".onOneLine
    }
}
