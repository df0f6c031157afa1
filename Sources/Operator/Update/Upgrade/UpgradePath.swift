// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Machines

/// The steps from some versions to others, of which each changes one thing.
struct UpgradePath {
    private(set) var steps: [UpgradeStep] = []
    /// The versions after the last step.
    private(set) var end: ClusterVersions

    init(from start: ClusterVersions) { end = start }

    /// Adds a step, unless it would change nothing.
    mutating func add(_ change: (inout ClusterVersions) -> Void) {
        var next = end
        change(&next)
        guard next != end else { return }
        steps.append(UpgradeStep(old: end, new: next))
        end = next
    }

    /// Goes to a release of the same minor, the next one or the emulated one.
    ///
    /// What the next minor needs comes first, while the current one can still be kept if that fails.
    mutating func go(to release: KubernetesVersion) {
        guard release.minor > end.kubernetes.minor else {
            return add { versions in
                versions.kubernetes = release
                if versions.emulated?.minor == release.minor { versions.emulated = nil }
            }
        }
        let policy = VersionPolicy.of(minor: release.minor)
        finish()
        if release.minor >= KubernetesVersion.firstMinorWithoutDocker { add { $0.runtime = .containerd } }
        if !policy.accepts(etcd: end.etcd) { add { $0.etcd = VersionPolicy.recommendedEtcd } }
        add { versions in
            versions.emulated = policy.canEmulate ? versions.kubernetes : nil
            versions.kubernetes = release
        }
    }

    /// Ends the emulation, if there is one.
    mutating func finish() { add { $0.emulated = nil } }
}
