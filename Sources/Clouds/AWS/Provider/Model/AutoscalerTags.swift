// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension Tags {
    /// The tags with a group's labels and taints, by which cluster-autoscaler can grow it from zero.
    ///
    /// Those for which AWS has no room are left out, labels before taints, since the group works without them.
    func describingNodes(of spec: InstanceGroupSpec) -> Self {
        guard !spec.role.isBastion else { return self }
        let prefix = "k8s.io/cluster-autoscaler/node-template/"
        let taints = spec.taints.map { taint in
            let key = taint.prefix { $0 != "=" && $0 != ":" }
            return ("\(prefix)taint/\(key)", String(taint.dropFirst(key.count).trimmingPrefix("=")))
        }
        let labels = spec.nodeLabels.sorted { $0.key < $1.key }.map { ("\(prefix)label/\($0.key)", $0.value) }
        // A control plane is never scaled, and only has kops' tags.
        let ofControlPlane = [
            "node-role.kubernetes.io/control-plane", "node.kubernetes.io/exclude-from-external-load-balancers",
            "kops.k8s.io/kops-controller-pki",
        ]
        let keys = spec.role.role == .node ? ["node-role.kubernetes.io/node"] : ofControlPlane
        let role = keys.map { ("\(prefix)label/\($0)", "") }
        let described: [(String, String)] = taints + labels + role
        return filling(with: described)
    }

    /// The tags with as many of some others as AWS has room for.
    func filling(with others: [(String, String)]) -> Self {
        var values = self.values
        for (key, value) in others
        where values[key] == nil && values.count < TagRules.limit && TagRules.fits(key, value) {
            values[key] = value
        }
        return Tags(values)
    }
}
