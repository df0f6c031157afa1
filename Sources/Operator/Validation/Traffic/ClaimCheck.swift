// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Machines

/// Writes a file to a claim of the default StorageClass in one pod, and reads it in another.
struct ClaimCheck {
    static let claim = "claim"

    let namespace: ProbeNamespace
    let options: TrafficOptions

    func run() async throws -> TrafficCheck {
        let classes = try await namespace.api.items(at: StorageClasses.collection)

        // A claim without a class could bind a volume that is meant for somebody else.
        guard !StorageClasses.defaults(among: classes).isEmpty else {
            throw CommandFailure(
                "the cluster has no default StorageClass",
                remedy: "switch on a CSI driver or spec.localPathProvisioner, or mark a class as the default"
            )
        }
        try await namespace.add(
            "PersistentVolumeClaim",
            named: Self.claim,
            ["spec": ["accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "1Gi"]]]]
        )
        for pod in [ProbePod(role: .write), ProbePod(role: .read)] {
            switch try await namespace.run([pod], image: options.image, within: options.cloudTimeout)[0] {
            case .ended(true, _): continue
            case .ended(false, let message):
                let words = message.split(separator: "\n").joined(separator: " ")
                return TrafficCheck(.claim, .failed, "a pod cannot \(pod.role) its file on the volume (\(words))")
            case .keptOut(let reason): throw CommandFailure(reason)
            case .starting, .running: return await failure(of: pod)
            }
        }
        return TrafficCheck(.claim, .passed, "one pod has read what another wrote to a new claim")
    }

    private func failure(of pod: ProbePod) async -> TrafficCheck {
        let claim = await forHint {
            try await namespace.api.get("\(namespace.path)/persistentvolumeclaims/\(Self.claim)")
        }
        let isBound = claim?["status"]?["phase"]?.string == "Bound"
        var warning = isBound ? "" : await namespace.lastWarning(about: Self.claim)
        if warning.isEmpty { warning = await namespace.lastWarning(about: pod.name) }
        return TrafficCheck(
            .claim,
            .failed,
            (isBound ? "the volume has not been mounted" : "the claim has got no volume")
                + "\(warning); check the pods of the CSI driver, or give it longer with --deep-timeout"
        )
    }
}
