// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
package import Core

/// Warnings of a containerd that is too old for a Kubernetes release.
package enum RuntimeAge {
    /// What distributions install, by the words in the names of their images; Ubuntu's changes within a release.
    private static let distributions: [(words: [String], name: String, containerd: String)] = [
        (["bookworm", "debian-12"], "Debian 12", "1.6.20"), (["trixie", "debian-13"], "Debian 13", "1.7.24"),
    ]
    private static func remedy(for release: KubernetesVersion) -> String {
        guard release.minor >= CurrentRelease.firstMinor else {
            return "use an image with a newer one, such as Debian 13, or set spec.containerd.version"
        }
        return "set spec.containerd.version to \(CurrentRelease.containerd.version) and spec.containerd.runc.version to"
            + " \(CurrentRelease.runc.version), and then run a rolling update"
    }

    /// One line for each distribution that the groups' images name, and whose containerd is too old.
    package static func warnings(for cluster: ResolvedCluster) -> [String] {
        warnings(for: cluster, with: ClusterVersions(cluster))
    }

    /// The same for other versions than the declared ones.
    package static func warnings(for cluster: ResolvedCluster, with versions: ClusterVersions) -> [String] {
        guard versions.runtime == .containerd else { return [] }
        return distributions.compactMap { distribution -> String? in
            let groups = cluster.groups.filter { group in
                // Somebody's own root file system may have any containerd.
                guard let image = group.spec.image, !image.hasPrefix("/") else { return false }
                let own = cluster.containerd(for: group)
                guard own?.skipInstall != true, own?.downloads["containerd"] == nil else { return false }
                return distribution.words.contains { image.contains($0) }
            }
            guard !groups.isEmpty, let fault = Self.fault(of: distribution.containerd, for: versions.kubernetes) else {
                return nil
            }
            let names = groups.map(\.metadata.name).joined(separator: ", ")
            return "\(distribution.name), the image of \(names), has \(fault); \(remedy(for: versions.kubernetes))"
        }
    }

    /// One warning for each Node that reports a containerd that is too old.
    package static func warnings(
        ofNodes nodes: [JSONValue],
        for release: KubernetesVersion
    ) -> [ValidationReport.Problem] {
        let scheme = "containerd://"
        return nodes.compactMap { node -> ValidationReport.Problem? in
            guard let name = node["metadata"]?["name"]?.string,
                let runtime = node["status"]?["nodeInfo"]?["containerRuntimeVersion"]?.string,
                runtime.hasPrefix(scheme),
                let fault = Self.fault(of: String(runtime.dropFirst(scheme.count)), for: release)
            else { return nil }
            return ValidationReport.Problem(kind: "Node", name: name, message: "has \(fault); \(remedy(for: release))")
        }
    }

    /// What is wrong with a version such as `1.6.20~ds1`; `nil` if it is new enough, or cannot be read.
    private static func fault(of containerd: String, for release: KubernetesVersion) -> String? {
        guard let found = KubernetesVersion(String(containerd.prefix { $0.isNumber || $0 == "." || $0 == "v" })),
            let oldest = KubernetesVersion(VersionPolicy.oldestContainerd(forMinor: release.minor)), found < oldest
        else { return nil }
        return "containerd \(found), but Kubernetes \(release.minorText) should have \(oldest) or later"
    }
}
