// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import GCEMachine

/// Turns a cluster into its objects on GCE, whichever target then creates them.
///
/// - Source: the names and labels of kops `pkg/model/gcemodel`.
struct GCEModel {
    let launch: GroupLaunch
    let project: GCEProject
    let context: CloudContext
    /// By their names in the specs.
    let images: [String: Image]
    let sizes: GroupSizes
    var existing: ExistingNetwork?

    var cluster: ResolvedCluster { launch.cluster }
    var spec: ClusterSpec { cluster.cluster.spec }
    var names: GCENames { project.names }

    func objects() throws -> [Resource] {
        try network + firewalls + balancing + disks + access() + cluster.groups.flatMap(machines)
    }

    /// The labels of a resource, with those that the specs ask for.
    func labels(_ own: [String: String], of group: String = "") -> AttributeValue {
        let declared = cluster.cloudLabels(of: group).map { ($0.key.lowercased(), $0.value.lowercased()) }
        return .texts(
            byKey: Dictionary(
                declared + own.map { ($0.key, $0.value) } + [(GCENames.clusterLabel, names.plain)],
                uniquingKeysWith: max
            )
        )
    }

    /// The names of a role in labels and tags; kops gives control planes their former one too.
    static func words(for role: InstanceRole) -> [String] {
        role == .controlPlane ? [role.rawValue, "master"] : [role.rawValue]
    }

    func tags(of role: InstanceRole) -> AttributeValue { .texts(Self.words(for: role).map(names.tag)) }
}
