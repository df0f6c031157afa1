// SPDX-License-Identifier: Apache-2.0

package import Clouds
package import ClusterAPI
import Core
package import SystemPackage

/// Runs machines as containers on this host.
package struct LocalProvider: EmbeddedProvider {
    /// The images by their Debian suites; the first is the default.
    package static let images = ["trixie", "bookworm"]

    package let name = "local"
    package let title = "the local cloud"
    package let facts = CloudFacts(
        launch: .byName,
        apiAddress: .floating,
        podRouting: .link,
        keys: .files,
        metadataAnswersPods: false
    )
    package let defaults = CloudDefaults(
        zones: ["local-a", "local-b", "local-c"],
        networkCIDR: IPv4CIDR("10.64.0.0/24"),
        etcdVolumeSize: Cluster.standardVolumeSize,
        image: images[0],
        imageOfNewGroups: nil
    )
    package let support = FieldSupport(features: [], remedy: "remove it, the local cloud has no equivalent")

    package init() {}

    package func hasZone(_ zone: String) -> Bool { defaults.zones.contains(zone) }

    package func problems(in check: ClusterCheck) -> [SpecProblem] { [] }

    package func problems(in check: GroupCheck) -> [SpecProblem] {
        guard let image = check.group.spec.image, !Self.images.contains(image), !image.hasPrefix("/") else { return [] }
        let remedy =
            "remove it, or use \(Self.images.joined(separator: ", ")) or the absolute path of a root file system"
        return [SpecProblem(SpecPath("spec", "image"), "the local cloud has no image \"\(image)\"", remedy: remedy)]
    }

    package func cloud(caching cache: FilePath) -> any Cloud { LocalCloud(cache: cache.appending("machines")) }
}
