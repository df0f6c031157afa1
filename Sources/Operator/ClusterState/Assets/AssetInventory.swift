// SPDX-License-Identifier: Apache-2.0
package import Assets
package import ClusterAPI
package import Core
import Foundation
import NodeBuilders
import StateStore

/// Every file that a cluster's machines download, as found in its file repository.
package struct AssetInventory {
    let cluster: ResolvedCluster
    let world: any World
    /// Whether the images of the control plane and of kube-proxy may come from the cluster's registry, unsigned.
    private var mayPull: Bool

    package init(cluster: ResolvedCluster, world: any World) {
        self.cluster = cluster
        self.world = world
        let hasPulled = cluster.hasUnsignedImages || cluster.takeover != nil || cluster.heritage != nil
        // docker cannot give an archive's image the registry's name.
        mayPull = ImageRewrite(cluster.cluster.spec) != nil && (hasPulled || cluster.containerRuntime == .docker)
    }

    /// The cluster annotation with the images to load on every worker, comma-separated.
    package static let preloadAnnotation = "kopslite.io/preload-images"
    /// The program that every machine runs first.
    package static let agent = "nodeup"

    /// The lock file, sorted by name and without duplicates.
    ///
    /// - Throws: ``Failure``  `asset-unknown`, `image-not-in-repository`, `lock-damaged`.
    package func lock() async throws -> AssetLock { try await lock(from: resolver()) }

    /// Reads the file repository's own list.
    package func resolver() async throws -> AssetResolver {
        let source = repository()
        return try await AssetResolver(base: source.base, mirrors: source.mirrors, http: world.downloads)
    }

    /// The lock file with the answers of a resolver.
    package func lock(from source: AssetResolver) async throws -> AssetLock {
        if mayPull, cluster.containerRuntime == .containerd, try await hasArchives(in: source) {
            var signed = self
            signed.mayPull = false
            return try await signed.lock(from: source)
        }
        var resolver = source
        var all: [AssetLock.Entry] = []
        for architecture in cluster.architectures {
            resolver.architecture = architecture
            do {
                for var entry in try await entries(from: resolver) {
                    entry.name = architecture.qualified(entry.name)
                    all.append(entry)
                }
            } catch let failure as Failure where failure.kind == .permanent && cluster.architectures != [.amd64] {
                let groups = cluster.groups(on: architecture).map(\.metadata.name).joined(separator: ", ")
                let message =
                    "spec.assets.fileRepository: for the \(architecture) machines of \(groups), \(failure.message)"
                throw Failure(failure.kind, code: failure.code, message, hint: failure.hint)
            }
        }
        return AssetLock(assets: all.sorted { $0.name < $1.name })
    }

    /// Whether the archives of the components' images have been seen; an outage changes nothing about a cluster.
    private func hasArchives(in resolver: AssetResolver) async throws -> Bool {
        do {
            for request in try archives() where try await resolver.resolve(request) == nil { return false }
            return true
        } catch is Failure {
            return false
        }
    }

    private func archives() throws -> [AssetResolver.Request] {
        try cluster.architectures.flatMap(files).filter { $0.image != nil }
    }

    /// What a plan says if a lock lacks those archives.
    package func unsignedImageWarnings(in lock: AssetLock) throws -> [String] {
        let missing = Set(try archives().map(\.path)).subtracting(lock.assets.map(\.path)).sorted()
        guard !missing.isEmpty, cluster.containerRuntime == .containerd else { return [] }
        return [
            "the control plane and kube-proxy run whatever the registry has under their tags; to get them signed, copy these files,"
                + " each with its .sha256, from \(AssetCatalogue.releaseSite) to the file repository: \(missing.joined(separator: ", "))"
        ]
    }

    /// The files of the resolver's architecture, under their plain names.
    private func entries(from resolver: AssetResolver) async throws -> [AssetLock.Entry] {
        let architecture = resolver.architecture
        let (catalogue, roles) = (try catalogue(for: architecture), roles(on: architecture))
        var entries = try await resolver.resolve(
            requests(for: architecture),
            isSealed: cluster.cluster.spec.assets?.sealed == true
        ) { try installed($0, for: architecture) }
        let rewrite = ImageRewrite(cluster.cluster.spec)
        // Its DaemonSet keeps the name by which policies and running nodes know it.
        if let rewrite {
            let name = try KubernetesRelease(cluster.servedVersion.description).image(of: "kube-proxy")
            entries["kube-proxy"]?.image = rewrite.applied(to: name)
        }
        for role in roles {
            let required = catalogue.requests(for: role)
            // If a name occurs twice, a required file takes precedence over an optional image.
            let images =
                try resolver.lockedImages(rewrite == nil ? AssetCatalogue.optionalImages : [])
                + resolver.images(carrying: preloaded(on: role))
            for image in images where entries[image.name] == nil { entries[image.name] = image }
            for name in Set(required.map(\.name) + images.map(\.name)) { entries[name]?.roles.append(role) }
        }
        let images = Set(entries.values.compactMap(\.image))
        if let hidden = roles.flatMap(preloaded).first(where: { !images.contains($0) }) {
            throw Failure(
                .permanent,
                code: "lock-damaged",
                "\(resolver.base)/\(AssetLock.objectName) gives the image \(hidden) the name of another file",
                hint: "build the file repository again"
            )
        }
        return Array(entries.values)
    }

    /// The files that the cluster requires; the others are images that the repository names.
    func requests(for architecture: Architecture) throws -> [AssetResolver.Request] {
        try files(for: architecture).filter { $0.image == nil || !mayPull }
    }

    /// The same with the archives that it can do without.
    func files(for architecture: Architecture) throws -> [AssetResolver.Request] {
        let catalogue = try self.catalogue(for: architecture)
        let runtimes = try cluster.groups(on: architecture).flatMap {
            try RuntimeDownloads(of: cluster).runtimeFiles(of: $0, on: architecture).values
        }
        return roles(on: architecture).flatMap(catalogue.requests) + [catalogue.agent(Self.agent)] + runtimes
    }

    /// Whether the files that another inventory does not need can be had.
    ///
    /// A mirror has to hold them itself, since its machines may reach nothing else.
    package func hasFiles(beyond other: AssetInventory) async throws -> Bool {
        let base = repository().base
        let resolver = try await AssetResolver(base: base, mirrors: [], http: world.downloads)
        let isSealed = base != AssetCatalogue.releaseSite || cluster.cluster.spec.assets?.sealed == true
        for architecture in cluster.architectures {
            let known = try other.requests(for: architecture)
            do {
                _ = try await resolver.resolve(
                    requests(for: architecture).filter { !known.contains($0) },
                    isSealed: isSealed
                )
            } catch let failure as Failure where failure.code == "asset-unknown" {
                return false
            }
        }
        return true
    }

    /// Whether a lock has all of these and the preloaded images, for every role that needs them.
    func isComplete(_ lock: AssetLock, for architecture: Architecture) throws -> Bool {
        try Set(requests(for: architecture).map(\.path)).isSubset(of: lock.assets.map(\.path))
            && roles(on: architecture).allSatisfy { role in
                let files = lock.assets(of: role, on: architecture).values
                return !files.isEmpty && Set(preloaded(on: role)).isSubset(of: files.compactMap(\.image))
            }
    }

    private func roles(on architecture: Architecture) -> [InstanceRole] {
        Set(cluster.groups(on: architecture).map(\.spec.role.role)).sorted { $0.rawValue < $1.rawValue }
    }

    private func catalogue(for architecture: Architecture) throws -> AssetCatalogue {
        var catalogue = AssetCatalogue(
            release: try KubernetesRelease(cluster.servedVersion.description),
            controlPlane: try KubernetesRelease(cluster.kubernetesVersion.description),
            etcdVersion: cluster.etcd.version ?? AssetCatalogue.etcdVersion
        )
        if let version = cluster.cluster.cniPlugins {
            guard KubernetesVersion(version) != nil else {
                throw CommandFailure(
                    "the annotation \(Cluster.cniPluginsAnnotation) of \(cluster.name) is not a release",
                    remedy: "write three numbers, such as \(CurrentRelease.cniPlugins.version)"
                )
            }
            catalogue.cniVersion = version
        }
        catalogue.architecture = architecture
        catalogue.bootstrapper = cluster.bootstrapper
        return catalogue
    }

    /// An agent that came with the CLI, which `update` puts into the store.
    private func installed(_ request: AssetResolver.Request, for architecture: Architecture) throws -> AssetLock.Entry?
    {
        guard let program = try world.agent(named: architecture.qualified(request.name)) else { return nil }
        guard !architecture.cannotRun(program) else {
            throw CommandFailure(
                "the \(request.name) that is installed for \(architecture) is built for another architecture",
                remedy: "replace it with the one from kopslite-agents-\(architecture)"
            )
        }
        return request.entry(sha256: program.sha256, size: Int64(program.count), at: StoredAgents.source)
    }

    /// The URLs of the file repository and its mirrors, without trailing slashes; a file from kops names none.
    package func repository() -> (base: String, mirrors: [String]) {
        let assets = cluster.cluster.spec.assets
        let base = assets?.fileRepository ?? world.environment["KOPSLITE_RELEASES"] ?? AssetCatalogue.releaseSite
        return (AssetResolver.bare(base), (assets?.mirrors ?? []).map(AssetResolver.bare))
    }

    /// Images for workloads that machines load at boot, since they may not reach a registry.
    ///
    /// Of these, control planes without ordinary pods run only that of `validate --deep`, unless they serve Ingresses.
    private func preloaded(on role: InstanceRole) -> [String] {
        let annotations = cluster.cluster.metadata.annotations
        let images = (annotations[Self.preloadAnnotation] ?? "").split(separator: ",")
            .map { $0.trimmingCharacters(in: .whitespaces) }
        let spec = cluster.cluster.spec
        guard role == .controlPlane, !spec.schedulesOnControlPlanes, !spec.hasNodeBalancer else { return images }
        return images.filter { $0 == annotations[TrafficOptions.imageAnnotation] }
    }
}

extension Architecture {
    /// Whether a program is machine code for another architecture; see `e_machine` in elf(5).
    package func cannotRun(_ program: [UInt8]) -> Bool {
        program.starts(with: "\u{7F}ELF".utf8) && program.count > 18 && program[18] != (self == .amd64 ? 62 : 183)
    }
}

extension AssetLock.Entry {
    /// Whether it is the archive of an image that a bundle has fetched from its registry.
    package var isBundledImage: Bool { path.hasPrefix(AssetCatalogue.bundledImages) }
    /// Whether it is an image that the repository itself has chosen for a purpose.
    var isOptional: Bool { AssetCatalogue.optionalImages.contains(plainName) && !isBundledImage }
}

extension AssetLock {
    /// The images whose archive the repository has for one architecture, each with the other one, which has to pull it.
    package var missingArchives: [(image: String, architecture: Architecture)] {
        let used = Set(assets.map(\.architecture))
        return assets.filter { $0.isOptional || $0.isBundledImage }.flatMap { found in
            used.filter { entry(named: found.plainName, on: $0) == nil }.map { (found.image ?? "", $0) }
        }
    }

    package var imageWarnings: [String] {
        missingArchives.map {
            "spec.assets.fileRepository: has no archive of \($0.image) for \($0.architecture), so those machines need a registry"
        }
    }

    /// The files that machines of a role download, by name.
    func assets(of role: InstanceRole, on architecture: Architecture) -> [String: Asset] {
        let mine = assets.filter { $0.roles.contains(role) && $0.architecture == architecture }
        return Dictionary(mine.map { ($0.plainName, $0.asset) }) { first, _ in first }
    }

    /// The same with the group's own runtime; `nil` if it has no machines of the architecture.
    package func assets(
        of group: InstanceGroup,
        in cluster: ResolvedCluster,
        on architecture: Architecture
    ) throws -> [String: Asset]? {
        guard cluster.architectures(of: group).contains(architecture) else { return nil }
        var files = assets(of: group.spec.role.role, on: architecture)
        for (program, request) in try RuntimeDownloads(of: cluster).runtimeFiles(of: group, on: architecture) {
            files[program] = entry(named: request.name, on: architecture)?.asset
        }
        return files
    }

    package func entry(named name: String, on architecture: Architecture) -> Entry? {
        assets.first { $0.name == architecture.qualified(name) }
    }
}
