// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import NodeBuilders

/// The images of a cluster's components.
package struct ComponentImages {
    private let cluster: ResolvedCluster

    package init(of cluster: ResolvedCluster) { self.cluster = cluster }

    /// The images that the spec names for a group's components, as it names them.
    private func statedImages(of group: InstanceGroup) -> [String: String] {
        let dns = cluster.cluster.spec.kubeDNS
        let images = [
            "pause": cluster.containerd(for: group)?.sandboxImage ?? cluster.podInfraImage(of: group),
            "kube-dns": dns?.provider == "KubeDNS" || group.spec.role.role != .controlPlane ? nil : dns?.coreDNSImage,
        ]
        return images.compactMapValues(\.self)
    }

    /// The images of a group's components in their own registries, by component.
    package func originalImages(of group: InstanceGroup) throws -> [String: String] {
        let (nodes, controlPlane) = (
            try KubernetesRelease(cluster.servedVersion.description),
            try KubernetesRelease(cluster.kubernetesVersion.description)
        )
        var images = ["pause": nodes.pauseImage]
        if !cluster.cluster.spec.omitsKubeProxy { images["kube-proxy"] = nodes.image(of: "kube-proxy") }
        if group.spec.role.role == .controlPlane {
            images["kube-dns"] = nodes.image(of: "kube-dns")
            for component in [Component.apiServer, .controllerManager, .scheduler] {
                images[component.rawValue] = controlPlane.image(of: component.rawValue)
            }
        }
        return images.merging(statedImages(of: group)) { $1 }
    }

    /// The images that a group's machines use instead of the release's own, by component, given the names of their files.
    package func images(of group: InstanceGroup, besides archives: Set<String>) throws -> [String: String] {
        if let rewrite = ImageRewrite(cluster.cluster.spec) {
            return try originalImages(of: group).filter { !archives.contains($0.key) }.mapValues(rewrite.applied)
        }
        // Machines know that field by themselves.
        return statedImages(of: group).filter {
            $0.key != "pause" || cluster.containerd(for: group)?.sandboxImage == nil
        }
    }
}
