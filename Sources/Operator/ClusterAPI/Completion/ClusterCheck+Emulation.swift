// SPDX-License-Identifier: Apache-2.0
package import Core

extension Cluster {
    /// The annotation with the release that an unfinished upgrade started from, such as `1.32.13`.
    package static let emulatedVersionAnnotation = "kopslite.io/emulated-version"

    /// The release that the control plane emulates, and that everything else still runs; `nil` if there is none.
    package var emulatedVersion: KubernetesVersion? {
        metadata.annotations[Self.emulatedVersionAnnotation].flatMap { KubernetesVersion($0) }
    }
}

extension ClusterCheck {
    func emulationProblems() -> [SpecProblem] {
        guard let text = cluster.metadata.annotations[Cluster.emulatedVersionAnnotation] else { return [] }
        let path = SpecPath("metadata", "annotations").key(Cluster.emulatedVersionAnnotation)
        let version = full.kubernetesVersion
        guard VersionPolicy.of(minor: version.minor).canEmulate else {
            return [
                SpecProblem.unsupported(
                    path,
                    "Kubernetes \(version) cannot emulate another release",
                    remedy: "remove it"
                )
            ]
        }
        let before = version.minor - 1
        if let emulated = cluster.emulatedVersion, emulated.isSupported, emulated.minor == before { return [] }
        return [
            SpecProblem(
                path,
                "Kubernetes \(version) cannot emulate \"\(text)\"",
                remedy: "use the release 1.\(before).PATCH that the nodes run, or remove it"
            )
        ]
    }
}
