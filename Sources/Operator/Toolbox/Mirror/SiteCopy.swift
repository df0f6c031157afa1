// SPDX-License-Identifier: Apache-2.0
import Assets
import Catalogue
import ClusterAPI
package import ClusterState
import Core
import Foundation
import StateStore
import SystemPackage
package import Update

/// Brings what a cluster needs to where its site can reach it.
package struct SiteCopy {
    private let inventory: SiteInventory
    private let repository: ClusterRepository
    private let world: any World
    private let progress: @Sendable (String) -> Void

    package init(
        of inventory: SiteInventory,
        in repository: ClusterRepository,
        _ world: any World,
        progress: @escaping @Sendable (String) -> Void
    ) {
        (self.inventory, self.repository, self.world, self.progress) = (inventory, repository, world, progress)
    }

    /// Fills a directory with every file and image, each signed; what it has stays.
    package func bundle(to url: String, signedBy key: BundleKey) async throws {
        let mirror = try AssetMirror(at: url, in: world, progress: progress)
        let tool = try await ImageTool(of: inventory.cluster.name, in: repository, world)
        let hasRegistry = ImageRewrite(inventory.cluster.cluster.spec) != nil
        var (files, fetched) = (inventory.files.assets, [AssetLock.Entry]())
        // What is named after the site's own registry is there already.
        try await forEach(
            inventory.images.get().filter { !hasRegistry || $0.source != $0.destination },
            to: "fetch"
        ) { image in
            for architecture in inventory.cluster.architectures {
                if let archive = inventory.archives[image]?.first(where: { $0.architecture == architecture }) {
                    files.append(archive)
                } else {
                    fetched.append(try await fetch(image.source, for: architecture, with: tool, into: mirror, key))
                }
            }
        }
        let copied = try await mirror.write(files)
        for entry in copied { try await sign(entry, in: mirror, with: key) }
        try await mirror.list(copied + fetched)
    }

    private func sign(_ entry: AssetLock.Entry, in mirror: AssetMirror, with key: BundleKey) async throws {
        try await mirror.target.write(key.signature(of: entry), to: StoreKey(entry.path + ".sig"), when: .always)
    }

    private func fetch(
        _ image: String,
        for architecture: Architecture,
        with tool: ImageTool,
        into mirror: AssetMirror,
        _ key: BundleKey
    ) async throws -> AssetLock.Entry {
        let request = AssetCatalogue.request(forImage: image, on: architecture)
        var entry = request.entry(sha256: "", at: image)
        (entry.name, entry.image) = (architecture.qualified(entry.name), image)
        entry.sha256 = try await mirror.digest(of: entry.path) ?? ""
        // Whoever has had the directory meanwhile may have changed the file together with its digest.
        if let signature = try await mirror.target.read(StoreKey(entry.path + ".sig")),
            BundleKey.isValid(signature.bytes, of: entry, by: key.publicKey)
        {
            progress("\(entry.path)\tunchanged")
            return entry
        }
        let folder = try ScratchFolder()
        defer { folder.remove() }
        let file = "\(folder.path)/image.tar"
        try await Activity.watching("\(image) is being fetched") {
            try await tool.save(image, for: architecture, to: file)
        }
        let bytes = [UInt8](try Data(contentsOf: URL(filePath: file), options: .alwaysMapped))
        (entry.sha256, entry.size) = (bytes.sha256, Int64(bytes.count))
        try await mirror.target.write(bytes, to: StoreKey(entry.path), when: .always)
        try await mirror.mark(entry)
        try await sign(entry, in: mirror, with: key)
        progress("\(entry.path)\tcopied, \(bytes.count) bytes")
        return entry
    }

    /// Gives the cluster's registry the images that it lacks, from a bundle's archives or else from their own registries.
    package func fillRegistry() async throws {
        let tool = try await ImageTool(of: inventory.cluster.name, in: repository, world)
        try await forEach(inventory.images.get().filter { $0.source != $0.destination }, to: "copy") { image in
            if try await tool.exists(image.destination) { return progress("\(image.destination)\tunchanged") }
            try await Activity.watching("\(image.source) is being copied") {
                guard let archive = inventory.archives[image]?.first else {
                    return try await tool.copy(image.source, to: image.destination)
                }
                let folder = try ScratchFolder()
                defer { folder.remove() }
                // That leaves the file there under its digest.
                _ = try await archive.contents(cache: FilePath(folder.path), in: world)
                try await tool.push("\(folder.path)/\(archive.sha256)", as: image.destination)
            }
            progress("\(image.destination)\tcopied")
        }
    }

    /// Tries all images, and then names each that has failed.
    private func forEach(
        _ images: [PulledImage],
        to verb: String,
        _ body: (PulledImage) async throws -> Void
    ) async throws {
        var reasons: [String] = []
        for image in images {
            do { try await body(image) } catch let error where error is Failure || error is CommandFailure {
                reasons.append(
                    "cannot \(verb) \(image.source): \((error as? Failure)?.message ?? CommandFailure.reason(of: error))"
                )
            }
        }
        guard !reasons.isEmpty else { return }
        let remedy =
            "images need skopeo or crane on the PATH, with a way to each registry and its login; then run the command again"
        throw CommandFailure(reasons: reasons, details: [remedy])
    }
}
