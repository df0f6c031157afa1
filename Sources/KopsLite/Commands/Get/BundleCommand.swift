// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Foundation
import StateStore
import SystemPackage
import Toolbox
import Update

struct BundleCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "bundle",
        abstract: "Create a directory with everything an offline site needs to run a cluster.",
        discussion: """
            DIR/assets is a file repository with every file and image, each signed with a key of yours. Fetching the images \
            takes skopeo or crane. DIR/cluster.yaml is the cluster's spec, which uses only that repository (assets.sealed). \
            DIR/packages.txt lists the packages that the site's mirror of the distribution has to have.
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
        let isNext = FileManager.default.fileExists(atPath: "\(directory)/cluster.yaml")
        let inventory = try await SiteInventory(of: cluster, in: repository, context.world)
        let key = try BundleKey(of: context.world)
        try await SiteCopy(of: inventory, in: repository, context.world) { console.line($0) }.bundle(
            to: assets,
            signedBy: key
        )
        var declared = try await repository.existing(name)
        var source = declared.spec.assets ?? AssetSource()
        source.fileRepository = found
        source.mirrors = []
        source.sealed = true
        if !source.bundleKeys.contains(key.publicKey) { source.bundleKeys.append(key.publicKey) }
        declared.spec.assets = source
        if !declared.spec.addons.isEmpty {
            console.note(
                "warning: the files of spec.addons are not in the bundle; copy them, and change their URLs in cluster.yaml"
            )
        }
        let groups = try await PublishedArchitectures(in: repository).groupsStatingArchitectures(of: cluster)
        let objects = [.cluster(declared)] + groups.map(APIObject.instanceGroup)
        let text = try YamlText.documents(objects.map(\.document))
        for (name, text) in [
            ("packages.txt", try inventory.packages().map { $0 + "\n" }.joined()), ("cluster.yaml", text),
        ] {
            try await context.world.store(at: "file://\(directory)").write(
                Array(text.utf8),
                to: StoreKey(name),
                when: .always
            )
            console.line(name)
        }
        console.line()
        if !isNext { console.line("At a new site, run: kopslite create -f \(directory)/cluster.yaml") }
        console.line("Where the cluster runs already, copy \(directory)/assets over its file repository, and run:")
        console.line("  kopslite upgrade cluster \(name) --to \(cluster.kubernetesVersion)")
        console.line("If its first bundle came from another computer, or from kopslite 0.5.0, first run:")
        console.line("  kopslite set cluster \(name) spec.assets.bundleKeys=\(key.publicKey)")
    }

    private static func absolute(_ path: String) throws -> String {
        let path = FilePath(path)
        guard path.isRelative else { return path.lexicallyNormalized().string }
        return FilePath(FileManager.default.currentDirectoryPath).pushing(path).lexicallyNormalized().string
    }
}
