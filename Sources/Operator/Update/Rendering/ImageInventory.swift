// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
package import ClusterAPI
package import ClusterState
import NodeProtocols

/// An image that a cluster's machines pull.
package struct PulledImage: Codable, Sendable, Hashable {
    /// Its name in its own registry.
    package let source: String
    /// The name under which the cluster pulls it.
    package let destination: String
}

extension PulledImage {
    /// The images of the components, the add-ons and the hooks, without those that come from a file of the lock.
    package static func all(
        of cluster: ResolvedCluster,
        besides lock: AssetLock,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [Self] {
        // The same cluster without its registry has the names from which the images have to be copied.
        let plain = try await PublishedArchitectures(in: repository).withArchitectures(cluster).withoutImageRewrite
        var renderer = GenerationRenderer(cluster: plain, declared: [:], keys: PublishedKeys(), lock: lock)
        renderer.addons = try await addons(of: cluster, in: repository, world)
        var images = Set(renderer.addons.index.addons.values.flatMap { $0.images ?? [] })
        for addon in try renderer.addons.addons() where renderer.addons.index.addons[addon.key]?.images == nil {
            images.formUnion(ManifestImages.all(in: addon.objects))
        }
        for group in cluster.groups {
            let config = try renderer.config(of: group)
            let archives = config.publishedArchitectures.map { config.narrowed(to: $0).assets }
            let own = try ComponentImages(of: plain).originalImages(of: group).filter { name, _ in
                !["kube-dns", Component.proxy.rawValue].contains(name)
                    && (archives.contains { $0[name] == nil } || config.images?[name] != nil)
            }
            images.formUnion(own.values)
            images.formUnion((cluster.cluster.spec.hooks + group.spec.hooks).compactMap(\.execContainer?.image))
            guard config.role == .controlPlane else { continue }
            images.formUnion(
                ManifestImages.all(
                    in: try Catalogue.standard.builtInAddons(of: plain, controlPlane: config).flatMap(\.objects)
                )
            )
        }
        let rewrite = ImageRewrite(cluster.cluster.spec)
        let archived = Set(lock.assets.compactMap(\.image)).subtracting(lock.missingArchives.map(\.image))
        return images.subtracting(archived).sorted().map {
            Self(source: ImageName($0).text, destination: ImageName(rewrite?.applied(to: $0) ?? $0).text)
        }
    }

    private static func addons(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> PublishedAddons {
        let earlier = try await PublishedAddons.latest(
            of: cluster.name,
            at: repository.standing(of: cluster.name),
            in: repository
        )
        // The account has no part in the names of images.
        let account = earlier?.index.account ?? "000000000000"
        return try await AddonResolver(cluster: cluster, earlier: earlier, world: world, account: account).resolve()
            .published
    }
}
