// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

extension NodeConfig {
    /// The image of the pods' sandboxes.
    package func sandboxImage(in release: KubernetesRelease) -> String {
        containerd?.sandboxImage ?? AddonSet.image(of: "pause", in: self, release)
    }
}
