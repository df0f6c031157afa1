// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension ResolvedCluster {
    /// What to say instead of kubelet's message, if a node waits for the pod network that the operator installs.
    func podNetworkAdvice(for message: String?) -> String? {
        guard network.hasExternalCNI == true, message?.contains("NetworkPluginNotReady") == true else { return nil }
        return "it waits for a pod network; spec.networking is cni, so install one for \(network.podCIDR), or check its"
            + " pod on this node"
    }
}
