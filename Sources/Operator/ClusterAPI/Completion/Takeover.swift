// SPDX-License-Identifier: Apache-2.0
/// How far a cluster has been taken over from kops; it ends when kops' last worker is gone.
package struct Takeover: Sendable, Equatable {
    package enum Stage: Sendable {
        /// No group launches machines.
        case switching
        /// The control plane is ours, but the cluster can still be given back.
        case switched
        case committed
    }

    package var stage: Stage
    /// The workers that kops has launched, which have no nodeup and run a kube-proxy of their own.
    package var workers: Set<String>
    /// Whether these find the API servers through address records that kops' dns-controller has kept.
    package var needsInternalName: Bool

    package init(stage: Stage, workers: Set<String>, needsInternalName: Bool) {
        (self.stage, self.workers, self.needsInternalName) = (stage, workers, needsInternalName)
    }
}

/// What stays with a cluster that has come from kops.
package struct KopsHeritage: Sendable, Equatable {
    /// `nil` until the commit has recorded them.
    package var additions: CloudAdditions?

    package init(additions: CloudAdditions? = nil) { self.additions = additions }
}

/// The parts of cloud objects that no spec declares and that updates leave alone, by the objects' references.
package typealias CloudAdditions = [String: [String]]

extension ResolvedCluster {
    /// Whether the cluster can still be given back to kops, whose add-ons and cloud objects therefore stay as they are.
    package var canReturnToKops: Bool { takeover.map { $0.stage != .committed } ?? false }

    package func isLaunchedByKops(_ machine: String) -> Bool { takeover?.workers.contains(machine) == true }
}
