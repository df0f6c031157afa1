// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Specs

/// The options of `create cluster` that stand for several fields, or for those of its groups.
struct SpecOptions: ParsableArguments {
    @Option(help: "Feature gates for all components, comma-separated; a minus before a name disables that gate.")
    var kubernetesFeatureGates: [String] = []
    @Option(help: "A public bucket, below which the cluster publishes the keys for its pods' tokens.")
    var discoveryStore: String?
    @Option(help: "The etcd clusters: main, or main,events, which is the default.")
    var etcdClusters: [String] = []
    @Option(
        help: ArgumentHelp(
            "Set a field in the groups of a role: control-plane, node or bastion.",
            valueName: "role:path=value"
        )
    )
    var setGroup: [String] = []

    func edits(of cluster: String) throws -> [FieldEdit] {
        var assignments = kubernetesFeatureGates.items.flatMap { gate in
            Component.allCases.map {
                "spec.\($0.section).featureGates=\(gate.drop { "+-".contains($0) })=\(!gate.hasPrefix("-"))"
            }
        }
        if let discoveryStore {
            let folder = discoveryStore.hasSuffix("/") ? discoveryStore : discoveryStore + "/"
            assignments.append("spec.serviceAccountIssuerDiscovery.discoveryStore=\(folder)\(cluster)")
        }
        let etcd = etcdClusters.items.sorted()
        guard [[], ["main"], ["events", "main"]].contains(etcd) else {
            throw CommandFailure(
                "--etcd-clusters: \(etcd.joined(separator: ",")) is not supported",
                remedy: "use main, or main,events"
            )
        }
        return try assignments.map(FieldEdit.init(setting:))
            + (etcd == ["main"] ? [FieldEdit(unsetting: "spec.etcdClusters[1]")] : [])
    }

    /// Names the fields that were set for a role which none of the groups has.
    func warnings(for groups: [InstanceGroup]) throws -> [String] {
        try setGroup.compactMap { text -> String? in
            let name = String(text.prefix { $0 != ":" })
            let roles = try SpecRole.all(named: [name])
            guard !groups.contains(where: { roles.contains($0.spec.role) }) else { return nil }
            return text.hasPrefix("bastion:spec.image=")
                ? "--bastion-image has no effect without --bastion"
                : "--set-group has no effect for the role \(name), which no group has"
        }
    }

    func edited(_ group: InstanceGroup) throws -> InstanceGroup {
        var edits: [FieldEdit] = []
        for text in setGroup {
            let role = String(text.prefix { $0 != ":" })
            if try SpecRole.all(named: [role]).contains(group.spec.role) {
                edits.append(try FieldEdit(setting: String(text.dropFirst(role.count + 1))))
            }
        }
        return edits.isEmpty
            ? group : try InstanceGroup(document: FieldEdit.apply(edits, to: .instanceGroup(group)).document)
    }
}
