// SPDX-License-Identifier: Apache-2.0

/// kops no longer reads `topology.masters` and `topology.nodes`: a group's subnets say whether it is private.
enum TopologyExposure {
    /// A warning if a group is not where the cluster's field says.
    static func warnings(of group: InstanceGroup, in cluster: ClusterSpec) -> [SpecProblem] {
        let isControlPlane = group.spec.role.role == .controlPlane
        let wanted = isControlPlane ? cluster.topology?.masters : cluster.topology?.nodes
        let subnets = cluster.subnets.filter { group.spec.subnets.contains($0.name) }
        guard !group.spec.role.isBastion, let wanted,
            let other = subnets.first(where: { ($0.type == .private) != (wanted == .private) })
        else { return [] }
        let field = "spec.topology.\(isControlPlane ? "masters" : "nodes")"
        let message = "\(other.name) is not \(wanted.rawValue), and the cluster's \(field) has no effect on that"
        return [SpecProblem(SpecPath("spec", "subnets"), message, remedy: "use another subnet, or remove that field")]
    }
}
