// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Specs

/// What kops' `create cluster` chooses where the command line is silent.
///
/// - Source: kops v1.36.2 `upup/pkg/fi/cloudup/new_cluster.go`.
struct KopsDefaults {
    let command: CreateClusterCommand
    let flags: FeatureFlags

    private var network: String { command.software.networking ?? "cilium" }

    func apply(to draft: inout ClusterDraft) {
        let cloud = draft.cloud
        let isSingle =
            flags.isOn("\(cloud.name.uppercased())SingleNodesInstanceGroup") && command.topology.subnets.isEmpty
        draft.hasGroupPerZone = !isSingle
        draft.statesNetwork = !cloud.has(.regionalSubnets)
        if command.nodeCount ?? 0 == 0 { draft.nodeCount = isSingle ? 1 : draft.zones.count }
        draft.networking = NetworkingSpec(name: network) ?? draft.networking
        if command.topology.dns == nil, command.topology.dnsZone == nil { draft.topology.dns = .unpublished }
        let isNameless = draft.topology.dns == .unpublished || draft.name.hasSuffix(".k8s.local")
        if cloud.has(.loadBalancer), isNameless || draft.topology.isPrivate && cloud.has(.balancerNames) {
            draft.topology.balancer = draft.topology.balancer ?? .public
        }
        draft.topology.fillsNetwork =
            cloud.has(.ownNetwork) && !cloud.has(.regionalSubnets) && draft.topology.networkID == nil
        if command.cloudOptions.adminAccess.isEmpty, cloud.has(.ipv6) { draft.adminAccess.append("::/0") }
        if draft.sshAccess.isEmpty { draft.sshAccess = draft.adminAccess }
    }

    /// The fields to set before those of the command line.
    func assignments(for draft: ClusterDraft) -> [String] {
        let conditions: KeyValuePairs<String, Bool> = [
            "spec.iam.allowContainerRegistry=true": !draft.cloud.registries.isEmpty,
            "spec.kubeProxy.enabled=false": ["cilium", "kube-router", "kuberouter"].contains(network),
            "spec.networking.cilium.enableNodePort=true": network == "cilium",
        ]
        return conditions.filter(\.value).map(\.key)
    }
}
