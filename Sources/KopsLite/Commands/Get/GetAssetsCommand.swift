// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Foundation
import ObjectStores
import StateStore
import SystemPackage
import Toolbox
import Update

struct GetAssets: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "assets",
        abstract: "Show every file and image that a cluster needs, or copy the files to a mirror."
    )

    @OptionGroup var target: ClusterArguments
    @Flag(help: "Copy the files to the mirror given by --to.")
    var copy = false
    @Option(help: "The mirror: a directory or bucket, such as file:///srv/assets or s3://bucket/assets.")
    var to: String?
    @Flag(help: "Show only the images, each as SOURCE and DESTINATION on a line, for skopeo or crane.")
    var images = false

    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table

    func validate() throws {
        guard copy == (to != nil) else { throw ValidationError("--copy and --to URL require each other") }
    }

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(
            try target.name(in: context)
        )
        let lock = try await AssetLock.resolve(for: cluster, of: repository, in: context.world)
        if let to {
            let console = context.console
            try await lock.mirror(to: to, in: context.world) { console.line($0) }
            console.line()
            console.line(Self.use(of: to))
            return
        }
        if context.dialect == .kops, output != .table, !images {
            return try await printAsKops(lock, of: cluster, in: repository, context)
        }
        let pulled = try await pulledImages(of: cluster, besides: lock, in: repository, context)
        if images, pulled.isEmpty { context.console.note("every image of this cluster comes from its file repository") }
        switch output {
        case .table where images: for image in pulled { context.console.line("\(image.source) \(image.destination)") }
        case .table:
            let rows = lock.assets.map { entry in
                let roles =
                    entry.isOfAddon || entry.isOfHelm
                    ? "none" : entry.roles.isEmpty ? "all" : entry.roles.map(\.rawValue).joined(separator: ",")
                return [entry.name, entry.size.map(String.init) ?? "-", entry.sha256, roles, entry.sources.first ?? ""]
            }
            context.console.output(Table(["NAME", "SIZE", "SHA256", "ROLES", "SOURCE"], rows: rows).text)
            guard ImageRewrite(cluster.cluster.spec) != nil else { return }
            context.console.line()
            context.console.output(
                Table(["IMAGE", "PULLED AS"], rows: pulled.map { [$0.source, $0.destination] }).text
            )
        case .json, .yaml:
            let listing = Listing(assets: images ? [] : lock.assets, images: pulled.isEmpty ? nil : pulled)
            try ObjectPrinter(console: context.console).value(listing, format: output)
        }
    }

    /// kops always lists the images; a cluster without a registry can do without them.
    private func printAsKops(
        _ lock: AssetLock,
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws {
        var pulled: [PulledImage] = []
        do {
            pulled = try await PulledImage.all(of: cluster, besides: lock, in: repository, context.world)
        } catch {
            guard ImageRewrite(cluster.cluster.spec) == nil else { throw error }
            context.console.note("warning: the images are left out: \(CommandFailure.reason(of: error))")
        }
        try ObjectPrinter(in: context).documents([KopsShapes.assets(lock.assets, images: pulled)], format: output)
    }

    private struct Listing: Encodable {
        let assets: [AssetLock.Entry]
        let images: [PulledImage]?
    }

    /// Finding them takes the add-ons' sources and helm, so that is only done for a cluster with a registry, or on request.
    private func pulledImages(
        of cluster: ResolvedCluster,
        besides lock: AssetLock,
        in repository: ClusterRepository,
        _ context: CommandContext
    ) async throws -> [PulledImage] {
        guard images || ImageRewrite(cluster.cluster.spec) != nil else { return [] }
        return try await PulledImage.all(of: cluster, besides: lock, in: repository, context.world)
    }

    /// How to use a mirror: machines download over HTTP, not with a bucket's own protocol.
    static func use(of mirror: String) -> String {
        let field = "set spec.assets.fileRepository to"
        if ClusterCheck.isFileRepository(mirror) { return "To use it, \(field) \(mirror)." }
        // The query may name an endpoint other than the cloud's own.
        let bucket = mirror.contains("?") ? nil : BucketLocation(url: mirror)
        let example = bucket.map { ", such as \($0.publicURL)" } ?? ""
        return "To use it, serve it over HTTP and \(field) that URL\(example)."
    }
}

struct BundleCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "bundle",
        abstract: "Create a directory with everything an offline site needs to run a cluster.",
        discussion: """
            DIR/assets is a file repository with every file that machines download. DIR/cluster.yaml is the cluster's \
            spec, which uses only that repository (assets.sealed). Operating system packages are not included.
            """
    )

    @OptionGroup var target: ClusterArguments
    @Option(help: "The directory to write to; created if it does not exist.")
    var out: String
    @Option(help: "The URL at which machines will find DIR/assets; defaults to file://DIR/assets.")
    var url: String?

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let name = try target.name(in: context)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(name)
        let directory = try Self.absolute(out)
        let assets = "file://\(directory)/assets"
        let found = url ?? assets
        guard ClusterCheck.isFileRepository(found) else {
            let option = SpecPath(url == nil ? "--out" : "--url")
            throw CommandFailure(ClusterCheck.badFileRepository(found, at: option).description)
        }
        let console = context.console
        let lock = try await AssetLock.resolve(for: cluster, of: repository, in: context.world)
        try await lock.mirror(to: assets, in: context.world) { console.line($0) }
        var declared = try await repository.existing(name)
        var source = declared.spec.assets ?? AssetSource()
        source.fileRepository = found
        source.mirrors = []
        source.sealed = true
        declared.spec.assets = source
        if !declared.spec.addons.isEmpty {
            console.note(
                "warning: the files of spec.addons are not in the bundle; copy them, and change their URLs in cluster.yaml"
            )
        }
        let groups = try await PublishedArchitectures(in: repository).groupsStatingArchitectures(of: cluster)
        let objects = [.cluster(declared)] + groups.map(APIObject.instanceGroup)
        let text = try YamlText.documents(objects.map(\.document))
        try await context.world.store(at: "file://\(directory)")
            .write(Array(text.utf8), to: StoreKey("cluster.yaml"), when: .always)
        console.line("cluster.yaml")
        console.line()
        console.line("At the site, run: kopslite create -f \(directory)/cluster.yaml")
    }

    private static func absolute(_ path: String) throws -> String {
        let path = FilePath(path)
        guard path.isRelative else { return path.lexicallyNormalized().string }
        return FilePath(FileManager.default.currentDirectoryPath).pushing(path).lexicallyNormalized().string
    }
}
