// SPDX-License-Identifier: Apache-2.0

extension ResolvedCluster {
    /// The declared MTU of a group's pods; `nil` leaves it to each machine.
    ///
    /// - Source: kops passes `networkPluginMTU` to kubelet for kubenet, whose work nodeup does here.
    package func podMTU(for group: InstanceGroup) -> Int? {
        guard case .int(let mtu)? = KubeletLayers(of: group, in: cluster).merged["networkPluginMTU"] else { return nil }
        return mtu
    }
}
