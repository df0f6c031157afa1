// SPDX-License-Identifier: Apache-2.0
import Addons
import Assets
package import ClusterAPI
package import ClusterState
import Core
import HTTP
import Keys
import NodeBuilders

/// Everything that a cluster needs from elsewhere, as it is now.
package struct SiteInventory {
    package let cluster: ResolvedCluster
    /// What machines download, what add-ons are made from, and helm.
    package private(set) var files: AssetLock
    /// The images that machines pull, or why they are not known.
    package private(set) var images: Result<[PulledImage], any Error> = .success([])
    /// The archives that the file repository has of those.
    package private(set) var archives: [PulledImage: [AssetLock.Entry]] = [:]

    private let gossips: Bool

    /// Throws if an update would refuse any of the files.
    package init(of declared: ResolvedCluster, in repository: ClusterRepository, _ world: any World) async throws {
        cluster = try await PublishedArchitectures(in: repository).withArchitectures(declared)
        gossips = try await GossipKey(cluster: cluster, repository: repository).isUsed()
        let inventory = AssetInventory(cluster: cluster, world: world)
        let resolver = try await inventory.resolver()
        files = try await inventory.lock(from: resolver)
        do {
            let known = ImageInventory(of: cluster, with: try await Self.addons(of: cluster, in: repository, world))
            files = try await known.completing(files, from: resolver)
            let pulled = try known.pulled(besides: files)
            for image in pulled { archives[image] = try await known.archives(of: image, in: resolver) }
            images = .success(pulled)
        } catch let error where !(error is CancellationError) {
            // The files are also what somebody needs to fill a mirror.
            images = .failure(error)
        }
        let found = AssetLock(assets: files.assets + archives.values.joined().sorted { $0.name < $1.name })
        var check = DigestCheck(
            lock: found,
            inventory: inventory,
            commands: UpdateCommands(clusterName: cluster.name, leavesMachines: true)
        )
        check.readsBundle = false
        _ = try await check.run(in: repository)
        files.assets +=
            try await AssetLock.Entry.ofAddons(of: cluster, in: repository, world)
            + AssetLock.Entry.ofHelm(for: cluster, in: world)
    }

    /// What the plan of an upgrade says of the images of the cluster that it leads to.
    static func shortfalls(
        of declared: ResolvedCluster,
        in repository: ClusterRepository,
        _ world: any World
    ) async throws -> [String] {
        guard ImageInventory.isLimited(declared) else { return [] }
        do {
            let cluster = try await PublishedArchitectures(in: repository).withArchitectures(declared)
            let inventory = AssetInventory(cluster: cluster, world: world)
            let resolver = try await inventory.resolver()
            let images = ImageInventory(of: cluster, with: try await addons(of: cluster, in: repository, world))
            let lock = try await images.completing(inventory.lock(from: resolver), from: resolver)
            return try await images.shortfalls(besides: lock, in: repository, world)
        } catch let error where !(error is CancellationError) {
            return [
                "could not ask whether the site has the images of that release: \(CommandFailure.reason(of: error))"
            ]
        }
    }

    /// Where the operator's own manifests and charts are, which `update` reads itself.
    package var ownAddons: [String] {
        cluster.cluster.spec.addons.map { addon in
            [addon.repository.map(FetchError.shown), FetchError.shown(addon.chart ?? addon.manifest), addon.version]
                .compactMap(\.self).joined(separator: " ")
        }
    }

    /// The distribution's packages that machines may install, without those on which they depend.
    package func packages() throws -> [String] {
        let renderer = GenerationRenderer(cluster: cluster, declared: [:], keys: PublishedKeys(), lock: files)
        var names = Set(["ca-certificates", "libcurl4"])
        for group in cluster.groups {
            let config = try renderer.config(of: group)
            names.formUnion(PackagesBuilder.needed(by: config, gossips: gossips) + config.packages)
            names.formUnion(
                (config.tasks ?? []).compactMap { $0.task["package"] }.filter { $0["ensure"] != "absent" }.compactMap {
                    $0["name"]?.string
                }
            )
            if config.containerd?.skipInstall != true {
                names.insert(config.containerRuntime == .docker ? "docker.io" : "containerd")
            }
            if config.network.hasExternalCNI != true { names.insert("nftables") }
            if config.updatePolicy == .automatic || config.updatePolicy == nil && !config.assetsSealed {
                names.insert("unattended-upgrades")
            }
            if cluster.cluster.spec.ntp?.managed != false, !config.assetsSealed { names.insert("systemd-timesyncd") }
        }
        return names.sorted()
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
