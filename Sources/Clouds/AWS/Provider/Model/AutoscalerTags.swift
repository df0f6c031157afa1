// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension AutoscalingGroup {
    /// The group with its nodes' labels and taints as tags, by which cluster-autoscaler can grow it from zero.
    ///
    /// Those for which AWS has no room are left out, labels before taints, since the group works without them.
    func describingNodes(of spec: InstanceGroupSpec) -> Self {
        guard spec.role == SpecRole(.node) else { return self }
        let prefix = "k8s.io/cluster-autoscaler/node-template/"
        let taints = spec.taints.map { taint in
            let key = taint.prefix { $0 != "=" && $0 != ":" }
            return ("\(prefix)taint/\(key)", String(taint.dropFirst(key.count).trimmingPrefix("=")))
        }
        let labels = spec.nodeLabels.sorted { $0.key < $1.key }.map { ("\(prefix)label/\($0.key)", $0.value) }
        let role = [("\(prefix)label/node-role.kubernetes.io/node", "")]
        let described: [(String, String)] = taints + labels + role
        var values = tags.values
        for (key, value) in described
        where values[key] == nil && values.count < TagRules.limit && TagRules.fits(key, value) {
            values[key] = value
        }
        var group = self
        group.tags = Tags(values)
        return group
    }
}
