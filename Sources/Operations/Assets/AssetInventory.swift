// SPDX-License-Identifier: Apache-2.0
import Assets
import ClusterAPI
import Core
import Foundation
import HTTP
import NodeBuilders
import StateStore

/// Every file that a cluster's machines download, as found in its file repository.
struct AssetInventory {
    let cluster: ResolvedCluster
    let world: any World

    /// The cluster annotation with the images to load on every worker, comma-separated.
    static let preloadAnnotation = "kopslite.io/preload-images"
    /// The program that every machine runs first.
    static let agent = "nodeup"

    /// The lock file, sorted by name and without duplicates.
    ///
    /// - Throws: ``Failure``  `asset-unknown`, `image-not-in-repository`, `lock-damaged`.
    func lock() async throws -> AssetLock {
        let source = repository()
        let catalogue = try self.catalogue()
        let resolver = try await AssetResolver(base: source.base, mirrors: source.mirrors, http: world.http)
        var entries = try await resolver.resolve(
            requests(),
            isSealed: cluster.cluster.spec.assets?.sealed == true,
            installed: installed
        )
        for role in roles {
            let required = catalogue.requests(for: role)
            // If a name occurs twice, a required file takes precedence over an optional image.
            let images =
                try resolver.lockedImages(catalogue.pullsImages ? [] : AssetCatalogue.optionalImages)
                + resolver.images(carrying: preloaded(on: role))
            for image in images where entries[image.name] == nil { entries[image.name] = image }
            for name in Set(required.map(\.name) + images.map(\.name)) { entries[name]?.roles.append(role) }
        }
        let images = Set(entries.values.compactMap(\.image))
        if let hidden = cluster.groups.flatMap({ preloaded(on: $0.spec.role.role) }).first(where: {
            !images.contains($0)
        }) {
            throw Failure(
                .permanent,
                code: "lock-damaged",
                "\(source.base)/\(AssetLock.objectName) gives the image \(hidden) the name of another file",
                hint: "build the file repository again"
            )
        }
        return AssetLock(assets: entries.values.sorted { $0.name < $1.name })
    }

    /// The files that the cluster requires; the others are images that the repository names.
    func requests() throws -> [AssetResolver.Request] {
        let catalogue = try self.catalogue()
        return roles.flatMap(catalogue.requests) + [catalogue.agent(Self.agent)]
            + cluster.groups.flatMap { cluster.runtimeFiles(of: $0).values }
    }

    private var roles: [InstanceRole] { Set(cluster.groups.map(\.spec.role.role)).sorted { $0.rawValue < $1.rawValue } }

    private func catalogue() throws -> AssetCatalogue {
        var catalogue = AssetCatalogue(
            release: try KubernetesRelease(cluster.servedVersion.description),
            controlPlane: try KubernetesRelease(cluster.kubernetesVersion.description),
            etcdVersion: cluster.etcd.version ?? AssetCatalogue.etcdVersion
        )
        catalogue.bootstrapper = cluster.bootstrapper
        catalogue.pullsImages = ImageRewrite(cluster.cluster.spec) != nil
        return catalogue
    }

    /// An agent that came with the CLI, which `update` puts into the store.
    private func installed(_ request: AssetResolver.Request) throws -> AssetLock.Entry? {
        try world.agent(named: request.name).map {
            request.entry(sha256: $0.sha256, size: Int64($0.count), at: StoredAgents.source)
        }
    }

    /// The URLs of the file repository and its mirrors, without trailing slashes; a file from kops names none.
    func repository() -> (base: String, mirrors: [String]) {
        let assets = cluster.cluster.spec.assets
        let base = assets?.fileRepository ?? world.environment["KOPSLITE_RELEASES"] ?? AssetCatalogue.releaseSite
        return (AssetResolver.bare(base), (assets?.mirrors ?? []).map(AssetResolver.bare))
    }

    /// Images for workloads that machines load at boot, since they may not reach a registry.
    ///
    /// Of these, control planes run only that of `validate --deep`.
    private func preloaded(on role: InstanceRole) -> [String] {
        let annotations = cluster.cluster.metadata.annotations
        let images = (annotations[Self.preloadAnnotation] ?? "").split(separator: ",")
            .map { $0.trimmingCharacters(in: .whitespaces) }
        if role == .controlPlane { return images.filter { $0 == annotations[TrafficOptions.imageAnnotation] } }
        return role == .node ? images : []
    }
}

extension AssetLock {
    /// The files that machines of a role download, by name.
    func assets(of role: InstanceRole) -> [String: Asset] {
        let mine = assets.filter { $0.roles.contains(role) }
        return Dictionary(uniqueKeysWithValues: mine.map { ($0.name, $0.asset) })
    }
}

extension ResolvedCluster {
    /// The files of containerd and runc that a group's machines download, by the names of their programs.
    func runtimeFiles(of group: InstanceGroup) -> [String: AssetResolver.Request] {
        (containerd(for: group)?.downloads ?? [:]).reduce(into: [:]) {
            $0[$1.key] = AssetCatalogue.request(for: $1.key, $1.value)
        }
    }
}
