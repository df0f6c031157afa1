// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

/// Explains a node that has no pod network.
package struct PodNetworkAdvice {
    private let cluster: ResolvedCluster

    package init(of cluster: ResolvedCluster) { self.cluster = cluster }

    /// What to say instead of kubelet's message, if a node waits for the pod network that an add-on or the operator brings.
    package func podNetworkAdvice(for message: String?) -> String? {
        guard cluster.network.hasExternalCNI == true, message?.contains("NetworkPluginNotReady") == true else {
            return nil
        }
        if let name = cluster.network.podNetwork {
            return "it waits for its pod of the network \(name); see kopslite get addons \(cluster.name)"
        }
        return
            "it waits for a pod network; spec.networking is cni, so install one for \(cluster.network.podCIDR), or check its"
            + " pod on this node"
    }
}
