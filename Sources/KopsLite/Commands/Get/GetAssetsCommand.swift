// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Foundation
import ObjectStores
import StateStore
import Toolbox
import Update

struct GetAssets: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "assets",
        abstract: "Show every file, image and package that a cluster needs, or copy the files or the images."
    )

    @OptionGroup var target: ClusterArguments
    @Flag(
        help:
            "Copy the files to the mirror given by --to, or with --images the images to spec.assets.containerRegistry."
    )
    var copy = false
    @Option(help: "The mirror: a directory or bucket, such as file:///srv/assets or s3://bucket/assets.")
    var to: String?
    @Flag(help: "Show only the images, each as SOURCE and DESTINATION on a line, for skopeo or crane.")
    var images = false

    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table

    func validate() throws {
        guard copy == (to != nil) || copy && images else {
            throw ValidationError(
                "--copy needs --to URL for the files or --images for the images, and --to needs --copy"
            )
        }
    }

    func run(in context: CommandContext) async throws {
        let (repository, console) = (try await target.snapshot(in: context), context.console)
        let cluster = try await ClusterResolver(in: repository).resolvedToInspect(try target.name(in: context))
        let hasRegistry = ImageRewrite(cluster.cluster.spec) != nil
        if copy, to == nil, cluster.cluster.spec.assets?.containerRegistry == nil {
            throw CommandFailure(
                "\(cluster.name) has no registry to copy images to",
                remedy: "set spec.assets.containerRegistry"
            )
        }
        let inventory = try await SiteInventory(of: cluster, in: repository, context.world)
        if let to {
            try await AssetMirror(at: to, in: context.world) { console.line($0) }.copy(inventory.files.assets)
            console.line()
            return console.line(Self.use(of: to))
        }
        if copy {
            return try await SiteCopy(of: inventory, in: repository, context.world) { console.line($0) }.fillRegistry()
        }
        var pulled: [PulledImage] = []
        do { pulled = try inventory.images.get() } catch  where !images && !hasRegistry {
            console.note("warning: the images are left out: \(CommandFailure.reason(of: error))")
        }
        let files = inventory.files.assets
        if images, pulled.isEmpty { console.note("every image of this cluster comes from its file repository") }
        switch output {
        case .table where images: for image in pulled { console.line("\(image.source) \(image.destination)") }
        case .table:
            let rows = files.map { entry in
                let roles =
                    entry.isOfAddon || entry.isOfHelm
                    ? "none" : entry.roles.isEmpty ? "all" : entry.roles.map(\.rawValue).joined(separator: ",")
                return [entry.name, entry.size.map(String.init) ?? "-", entry.sha256, roles, entry.sources.first ?? ""]
            }
            let tables = [
                (["NAME", "SIZE", "SHA256", "ROLES", "SOURCE"], rows),
                (["IMAGE", "PULLED AS"], pulled.map { [$0.source, $0.destination] }),
                (["OWN ADD-ON"], inventory.ownAddons.map { [$0] }),
                (["PACKAGE"], try inventory.packages().map { [$0] }),
            ]
            console.output(tables.filter { !$0.1.isEmpty }.map { Table($0.0, rows: $0.1).text }.joined(separator: "\n"))
        case .json, .yaml:
            if context.dialect == .kops, !images {
                return try ObjectPrinter(in: context).documents(
                    [KopsShapes.assets(files, images: pulled)],
                    format: output
                )
            }
            var listing = Listing(assets: images ? [] : files, images: pulled.isEmpty ? nil : pulled)
            if !images { (listing.ownAddons, listing.packages) = (inventory.ownAddons, try inventory.packages()) }
            try ObjectPrinter(console: console).value(listing, format: output)
        }
    }

    private struct Listing: Encodable {
        let assets: [AssetLock.Entry]
        let images: [PulledImage]?
        var ownAddons, packages: [String]?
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
