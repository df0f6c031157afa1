// SPDX-License-Identifier: Apache-2.0
import Addons
import Assets
import Catalogue
import ClusterAPI
import ClusterState
import Core
import NodeBuilders
import NodeProtocols

/// An image that a cluster's machines pull.
package struct PulledImage: Codable, Sendable, Hashable {
    /// Its name in its own registry.
    package let source: String
    /// The name under which the cluster pulls it.
    package let destination: String
}

/// The images of a cluster's components, add-ons, hooks and checks, and where its machines get each.
struct ImageInventory {
    private let cluster: ResolvedCluster
    private let addons: PublishedAddons

    private var rewrite: ImageRewrite? { ImageRewrite(cluster.cluster.spec) }

    init(of cluster: ResolvedCluster, with addons: PublishedAddons) { (self.cluster, self.addons) = (cluster, addons) }

    /// Whether a cluster has only the images that somebody has brought to it.
    static func isLimited(_ cluster: ResolvedCluster) -> Bool {
        cluster.cluster.spec.assets?.containerRegistry != nil || cluster.cluster.spec.assets?.sealed == true
    }

    /// Those that come from no file of a lock.
    func pulled(besides lock: AssetLock) throws -> [PulledImage] {
        // The same cluster without its registry has the names from which the images have to be copied.
        let plain = cluster.withoutImageRewrite
        let renderer = GenerationRenderer(cluster: plain, declared: [:], keys: PublishedKeys(), lock: lock)
        var images = Set(addons.index.addons.values.flatMap { $0.images ?? [] })
        let published = Set(try addons.addons().flatMap { ManifestImages.all(in: $0.objects) })
        images.formUnion(published.subtracting(images.map { rewrite?.applied(to: $0) ?? $0 }))
        for group in cluster.groups {
            let config = try renderer.config(of: group)
            let archives = config.publishedArchitectures.map { config.narrowed(to: $0).assets }
            let own = try ComponentImages(of: plain).originalImages(of: group).filter { name, image in
                !["kube-dns", Component.proxy.rawValue].contains(name)
                    && (archives.contains { $0[name] == nil } || config.images?[name] != nil
                        || config.containerd?.sandboxImage == image)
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
        let archived = Set(lock.assets.compactMap(\.image)).subtracting(lock.missingArchives.map(\.image)).map {
            ImageName($0).text
        }
        let names =
            images.filter { !archived.contains(ImageName($0).text) }.map { ($0, rewrite?.applied(to: $0) ?? $0) } + [
                TrafficOptions.image(of: cluster)
            ]
        let all = Set(names.map { PulledImage(source: ImageName($0).text, destination: ImageName($1).text) })
        return all.filter { !archived.contains($0.destination) }.sorted {
            ($0.source, $0.destination) < ($1.source, $1.destination)
        }
    }

    /// A site does not depend on the repository's list, which nobody has signed, and which the next bundle replaces.
    private func hasBundles(_ resolver: AssetResolver) -> Bool {
        resolver.hasBundledImages
            || resolver.base != AssetCatalogue.releaseSite && cluster.cluster.spec.assets?.bundleKeys.isEmpty == false
    }

    /// The archives of an image that bundles have brought.
    func archives(of image: PulledImage, in resolver: AssetResolver) async throws -> [AssetLock.Entry] {
        guard hasBundles(resolver) else { return [] }
        var entries: [AssetLock.Entry] = []
        for architecture in cluster.architectures {
            let request = AssetCatalogue.request(forImage: image.source, on: architecture)
            guard var entry = try await resolver.resolve(request) else { continue }
            entry.name = architecture.qualified(entry.name)
            entries.append(entry)
        }
        return entries
    }

    /// A lock with the archives that machines load instead of pulling.
    ///
    /// With a registry, those are the images that an archive cannot bring into it: by a digest, or for two architectures.
    func completing(_ lock: AssetLock, from resolver: AssetResolver) async throws -> AssetLock {
        guard hasBundles(resolver) else { return lock }
        let pause = try KubernetesRelease(cluster.servedVersion.description).pauseImage
        var entries = lock.assets
        for image in try pulled(besides: lock)
        where rewrite == nil || image.source.contains("@") || cluster.architectures.count > 1 {
            let found: [AssetLock.Entry]
            let wasPulled = !resolver.known.isEmpty && !resolver.known.contains { $0.image == image.destination }
            // An outage changes nothing about a running cluster.
            do { found = try await archives(of: image, in: resolver) } catch is Failure where wasPulled { continue }
            for var entry in found {
                let (architecture, name) = (entry.architecture, entry.architecture.qualified("pause"))
                // Machines import that one first.
                if image.destination == pause, !entries.contains(where: { $0.name == name }) { entry.name = name }
                entry.image = image.destination
                entry.roles = InstanceRole.allCases.filter(
                    cluster.groups(on: architecture).map(\.spec.role.role).contains
                )
                entries.append(entry)
            }
        }
        return AssetLock(assets: entries.sorted { $0.name < $1.name })
    }

    /// Warnings about the images that the site lacks, or about which its registry could not be asked.
    func shortfalls(
        besides lock: AssetLock,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [String] {
        let images = try pulled(besides: lock)
        let places = images.map { ($0.source, place(of: $0)) }
        let (asked, loose) = (places.compactMap(\.1), places.filter { $0.1 == nil }.map(\.0))
        var lines =
            loose.isEmpty
            ? []
            : [
                "the file repository has no archive of these images, so machines ask their public registries: \(loose.joined(separator: ", "));"
                    + " make a bundle that has them"
            ]
        guard !asked.isEmpty else { return lines }
        let tool = await Result(awaiting: { try await ImageTool(of: cluster.name, in: repository, world) })
        let answers = await Activity.watching("the registry is being asked for its images") {
            await withTaskGroup(of: (String, Result<Bool, any Error>).self) { group in
                for image in asked {
                    group.addTask { (image, await Result(awaiting: { try await tool.get().exists(image) })) }
                }
                return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
            }
        }
        var (lacking, unknown, reason) = ([String](), [String](), "")
        for image in asked {
            do { if try answers[image]?.get() == false { lacking.append(image) } } catch {
                unknown.append(image)
                reason = (error as? Failure)?.message ?? CommandFailure.reason(of: error)
            }
        }
        if !lacking.isEmpty {
            let remedy = rewrite == nil ? "" : "; to copy them: kopslite get assets \(cluster.name) --images --copy"
            lines.append("the registry lacks \(lacking.joined(separator: ", "))\(remedy)")
        }
        if !unknown.isEmpty {
            lines.append("could not ask the registry for \(TrafficCheck.listing(unknown)): \(reason)")
        }
        return lines
    }

    /// The name of an image in the site's registry, or in the last of its mirrors; `nil` if the site has neither.
    private func place(of image: PulledImage) -> String? {
        guard rewrite == nil else { return image.destination }
        let (name, mirrors) = (ImageName(image.source), cluster.cluster.spec.containerd?.registryMirrors ?? [:])
        let url = (mirrors[name.registry] ?? mirrors["*"])?.last
        return url.map {
            ($0.split(separator: "/").dropFirst().filter { $0 != "v2" } + [name.path[...]]).joined(separator: "/")
        }
    }
}
