// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// A later release of the same minor, for a program whose release a cluster has fixed.
struct PatchRelease {
    let program: CurrentRelease
    /// The instance group that names the release itself; `nil` for the cluster.
    let group: String?
    let old: String
    let new: String

    /// `nil` if no later release is known.
    private init?(_ program: CurrentRelease, after old: String?, group: String? = nil) {
        guard let old, let new = program.patch(after: old) else { return nil }
        self.program = program
        self.group = group
        self.old = old
        self.new = new
    }

    /// Those for a cluster with a release of etcd.
    static func all(for cluster: ResolvedCluster, etcd: String) -> [PatchRelease] {
        var found: [PatchRelease?] = runtimes(in: cluster.cluster.spec.containerd, group: nil)
        found.append(PatchRelease(.cniPlugins, after: cluster.cluster.cniPlugins))
        found.append(PatchRelease(.etcd, after: etcd))
        for group in cluster.groups { found += runtimes(in: group.spec.containerd, group: group.metadata.name) }
        return found.compactMap { $0 }
    }

    private static func runtimes(in spec: ContainerdSpec?, group: String?) -> [PatchRelease?] {
        // Beside a file of the operator's own, the version does not decide what is installed.
        let named: [String: ProgramRelease] = (spec?.downloads ?? [:]).filter { $0.value.packages == nil }
        return [
            PatchRelease(.containerd, after: named["containerd"]?.number, group: group),
            PatchRelease(.runc, after: named["runc"]?.number, group: group),
        ]
    }

    /// Such as `runc 1.4.3`.
    var title: String { "\(program.title) \(new)" }

    /// Its row in a proposal; etcd has one already.
    var change: UpgradeProposal.Change? {
        let property: String
        switch program {
        case .containerd: property = "ContainerdVersion"
        case .runc: property = "RuncVersion"
        case .cniPlugins: property = "CNIPluginsVersion"
        case .etcd: return nil
        }
        let item: String = group.map { "InstanceGroup/\($0)" } ?? "Cluster"
        return UpgradeProposal.Change(item: item, property: property, old: old, new: new)
    }

    /// Writes it into the specs, which are keyed by their names in a generation.
    func declare(in specs: inout [String: [UInt8]]) throws {
        let name: String = group.map { "spec/instancegroups/\($0).json" } ?? "spec/cluster.json"
        var document = try JSONValue(parsing: specs[name] ?? [])
        switch program {
        case .containerd: document = document.setting("spec.containerd.version", to: .string(new))
        case .runc: document = document.setting("spec.containerd.runc.version", to: .string(new))
        case .cniPlugins:
            let annotations = JSONValue.object([Cluster.cniPluginsAnnotation: .string(new)])
            document = document.setting("metadata.annotations", to: annotations)
        // It is one of the `ClusterVersions`.
        case .etcd: return
        }
        specs[name] = try document.encoded()
    }
}
