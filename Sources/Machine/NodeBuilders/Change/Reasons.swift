// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// The words with which a plan explains the costs in ``Aspect/all``.
enum Reasons {
    static let authorities = "its certificate authorities change"
    static let servers = "the API servers change"
    static let pods = "the pods of the control plane change"
    static let install = "containerd comes from elsewhere"

    static let version: Aspect.Reason = { "Kubernetes changes from \($0.kubernetesVersion) to \($1.kubernetesVersion)" }

    static let containerd: Aspect.Reason = { old, new in
        let releases = [old, new].map { config in
            guard let asset = config.assets["containerd"] else { return "the distribution's" }
            return config.containerd?.release?.number ?? "the archive \(asset.sha256.prefix(12))"
        }
        return "containerd changes from \(releases[0]) to \(releases[1])"
    }

    static let resourceManager: Aspect.Reason = { old, new in
        ResourceManagers(new).difference(from: ResourceManagers(old)).map { "kubelet's \($0) changes" }
    }

    /// An add-on that comes or goes costs no drain.
    static let rollingAddon: Aspect.Reason = { old, new in
        let changed = new.addonDigests?.filter { old.addonDigests?[$0] ?? $1 != $1 }
        return changed?.keys.min().map { "the add-on \($0) changes, and has needsRollingUpdate" }
    }

    /// An enrolled machine gets such a taint only after a drain.
    static let evictingTaint: Aspect.Reason = { old, new in
        guard new.facts.launching.roster != .enrollment else { return nil }
        let taint = new.taints.first { $0.hasSuffix(":NoExecute") && !old.taints.contains($0) }
        return taint.map { "the taint \($0) evicts pods from all its nodes at once, whatever their budgets" }
    }

    static let flags: Aspect.Reason = { old, new in
        components { old.flags[$0] != new.flags[$0] }.map { "the flags of \($0) change" }
    }

    static let resources: Aspect.Reason = { old, new in
        components { old.controlPlane?.resources?[$0] != new.controlPlane?.resources?[$0] }.map {
            "the requests or limits of \($0) change"
        }
    }

    /// A file that a machine only stops downloading restarts nothing by itself.
    static let newPrograms: Aspect.Reason = { old, new in
        let before = old.programs
        let names = new.programs.filter { before[$0] != $1 }.keys.sorted()
        return names.isEmpty ? nil : "it gets a new \(names.joined(separator: " and "))"
    }

    static let programs: Aspect.Reason = { newPrograms($0, $1) ?? "its programs change" }

    static let etcd: Aspect.Reason = { old, new in
        let changed = new.controlPlane?.etcdClusters.first { etcd in
            let former = old.controlPlane?.etcd(etcd.name)
            return former?.memberSettings != etcd.memberSettings || former?.metricsURLs != etcd.metricsURLs
        }
        return changed.map { "the settings of etcd \($0.name) change" }
    }

    static func files(of components: [Component], _ old: NodeConfig, _ new: NodeConfig) -> String? {
        let before = old.digests(readBy: components)
        let after = new.digests(readBy: components)
        let named = NamedFiles(by: components, in: old).paths.union(NamedFiles(by: components, in: new).paths)
        return first(between: before.filter { named.contains($0.key) }, after.filter { named.contains($0.key) })
            ?? first(between: before, after).map { "\($0), and a secret that a flag names may refer to it" }
    }

    /// Names the first file that differs, given their digests by path.
    static func first(between old: [String: String], _ new: [String: String]) -> String? {
        Set(old.keys).union(new.keys).filter { old[$0] != new[$0] }.min().map { "\($0) changes" }
    }

    private static func components(where differs: (String) -> Bool) -> String? {
        let names = Component.allCases.filter { $0 != .proxy }.map(\.rawValue).filter(differs).sorted()
        return names.isEmpty ? nil : names.joined(separator: " and ")
    }
}
