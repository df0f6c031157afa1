// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// A change of versions that is published as one generation.
package struct UpgradeStep: Sendable, Equatable {
    package let old: ClusterVersions
    package let new: ClusterVersions

    package init(old: ClusterVersions, new: ClusterVersions) {
        self.old = old
        self.new = new
    }

    /// What changes, such as `etcd 3.4.23 to 3.5.26`.
    package var summary: String {
        var parts: [String] = []
        if old.runtime != new.runtime { parts.append("\(old.runtime.rawValue) to \(new.runtime.rawValue)") }
        if old.etcd != new.etcd { parts.append("etcd \(old.etcd) to \(new.etcd)") }
        if old.kubernetes != new.kubernetes {
            let emulation = new.emulated.map { ", emulating \($0.minorText)" } ?? ""
            parts.append("Kubernetes \(old.kubernetes) to \(new.kubernetes)\(emulation)")
        } else if old.emulated != new.emulated {
            parts.append(new.emulated.map { "emulate \($0)" } ?? "finish Kubernetes \(new.kubernetes)")
        }
        return parts.joined(separator: ", ")
    }

    /// Whether every machine is drained for it.
    package var drains: Bool { old.runtime != new.runtime || old.served.minor != new.served.minor }

    /// What it does to machines.
    package var cost: String {
        if drains { return old.runtime == new.runtime ? "drain" : "replace" }
        if old.served != new.served { return "restart Kubernetes" }
        return old.kubernetes == new.kubernetes ? "restart etcd" : "restart the control plane"
    }

    /// Whether it can be taken back, in a few words.
    package var wayBack: String {
        if let reason = finality { return "none: \(reason)" }
        if old.etcd != new.etcd { return "none: etcd cannot be downgraded" }
        return new.emulated == nil ? "revert" : "until the upgrade is finished"
    }

    /// Why the previous minor release is out of reach afterwards; `nil` if it is not.
    private var finality: String? {
        guard new.served.minor > old.served.minor else { return nil }
        if old.emulated != nil { return "it ends the emulation of \(old.served.minorText)" }
        return VersionPolicy.of(minor: new.served.minor).canEmulate
            ? "it does not emulate \(old.served.minorText) first"
            : "\(new.served.minorText) cannot emulate \(old.served.minorText)"
    }

    /// Whether and how it can be taken back, for somebody who is about to confirm it.
    package func advice(for cluster: String) -> [String] {
        var lines = finality.map { ["There is no way back to Kubernetes \(old.served): \($0)."] } ?? []
        if old.etcd != new.etcd { lines.append("There is no way back to etcd \(old.etcd).") }
        return lines + new.choices(for: cluster)
    }
}

extension ClusterVersions {
    /// The two ways out of an unfinished upgrade; empty if there is none.
    package func choices(for cluster: String) -> [String] {
        guard let emulated else { return [] }
        return [
            "Until the upgrade to \(kubernetes) is finished, the control plane emulates \(emulated.minorText) and nodes"
                + " stay on \(emulated).",
            " * finish it: kopslite upgrade cluster \(cluster) --to \(kubernetes) --finish --yes",
            " * take it back: kopslite upgrade cluster \(cluster) --to \(emulated) --yes",
        ]
    }
}
