// SPDX-License-Identifier: Apache-2.0
import Addons
package import Catalogue
package import ClusterAPI
package import Core
import KubeAPI
import StateStore

/// The add-ons of the next generation.
package struct ResolvedAddons: Sendable {
    package var published = PublishedAddons()
    package var needs: [AddonNeeds] = []
    package var warnings: [String] = []

    package init(published: PublishedAddons = PublishedAddons(), needs: [AddonNeeds] = [], warnings: [String] = []) {
        self.published = published
        self.needs = needs
        self.warnings = warnings
    }
}

/// Reads, renders and patches the add-ons of a cluster, so that machines need no access to their sources.
package struct AddonResolver {
    let cluster: ResolvedCluster
    /// `nil` for a new cluster.
    let earlier: PublishedAddons?
    let world: any World
    var catalogue = Catalogue.standard
    /// The ID of the account in the cloud, if it has been asked.
    var account: String?
    /// What the cloud has said that add-ons need, if it has been asked.
    package var found: [String: String]?
    package var acceptsNewDigests = false
    /// Whether the operator's own add-ons stay as they are, and so does any other whose source is down.
    package var isUrgent = false

    package init(
        cluster: ResolvedCluster,
        earlier: PublishedAddons?,
        world: any World,
        catalogue: Catalogue = Catalogue.standard,
        account: String? = nil,
        found: [String: String]? = nil,
        acceptsNewDigests: Bool = false,
        isUrgent: Bool = false
    ) {
        self.cluster = cluster
        self.earlier = earlier
        self.world = world
        self.catalogue = catalogue
        self.account = account
        self.found = found
        self.acceptsNewDigests = acceptsNewDigests
        self.isUrgent = isUrgent
    }

    var reader: AddonReader {
        var reader = AddonReader(http: world.downloads, parse: YamlDocument.manifest)
        reader.bucket = { [world] url in
            try await world.store(at: url.folder).read(
                StoreKey(parts: [PercentEncoding.decode(url.fileName) ?? url.fileName])
            )?.bytes
        }
        return reader
    }

    var files: AddonFiles { AddonFiles(inventory: AssetInventory(cluster: cluster, world: world), reader: reader) }

    /// The add-ons of the catalogue: those that the spec asks for, and those that the cluster gets or has got by default.
    package var chosen: [CatalogueAddon] {
        catalogue.addons(
            of: cluster,
            account: account ?? earlier?.index.account ?? Catalogue.unknownAccount,
            found: found ?? earlier?.index.found ?? [:],
            published: earlier?.index
        ) { name in
            earlier.map { $0.isLost || $0.index.addons[Addon.Origin.catalogue.key(of: name)] != nil } ?? true
        }
    }

    /// The same, each at the first of its releases whose files can be had, and warnings about those that stay behind.
    package func available() async throws -> (addons: [CatalogueAddon], warnings: [String]) {
        var addons = chosen
        var warnings = addons.filter(\.isManaged).compactMap(\.advice)
        for (index, addon) in addons.enumerated() where addon.isManaged {
            guard let former = addon.fallbacks.first, let file = addon.files.first, try await lacks(file, of: addon)
            else { continue }
            if earlier?.index.addons[Addon.Origin.catalogue.key(of: addon.name)]?.version != former.version,
                let other = former.files.first, try await lacks(other, of: former)
            {
                continue
            }
            addons[index] = former
            let age = former.lastTestedMinor.map { ", which is only tested with Kubernetes up to 1.\($0)" } ?? ""
            warnings.append(
                "the add-on \(addon.name) is at \(former.version)\(age), since \(addon.version) cannot be had; copy"
                    + " \(file.url) and the release's other files to \(file.path.dropLast(file.path.split(separator: "/").last?.count ?? 0)) in the file repository"
            )
        }
        return (addons, warnings)
    }

    /// Any other fault of a file is left to whoever needs it.
    private func lacks(_ file: AddonFile, of addon: CatalogueAddon) async throws -> Bool {
        do { _ = try await files.fetch(file, of: addon.name, locked: nil) } catch let failure as Failure {
            return failure.code == AddonReader.unavailable || earlier != nil && AddonFiles.isUnread(failure)
        }
        return false
    }

    /// The names of the defaults that a running cluster lacks, although its spec does not say so.
    private var undecided: [String] {
        let present = chosen.map(\.name)
        let all = catalogue.addons(of: cluster, keepsDefault: { _ in true })
        return all.filter { $0.isManaged && !present.contains($0.name) }.map(\.name)
    }

    /// The name of an add-on of a new cluster that helm renders; `nil` if it has none.
    static func firstChart(of cluster: ResolvedCluster, in world: any World) -> String? {
        let spec = cluster.cluster.spec
        let addons = AddonResolver(cluster: cluster, earlier: nil, world: world).chosen
        return addons.first { $0.isManaged && $0.recipe["chart"] == .bool(true) }?.name
            ?? spec.charts.first { spec.override(of: $0.name)?.managed != false }?.name
    }

    /// Throws if the first update of a cluster would need helm, and that can neither be found nor fetched.
    package static func requireHelm(forNew cluster: ResolvedCluster, in world: any World) async throws {
        guard let chart = firstChart(of: cluster, in: world) else { return }
        _ = try await Helm(for: cluster, in: world).program(since: "the add-on \(chart) is a chart")
    }

    /// The earlier add-ons, without reading any source.
    package var unchanged: ResolvedAddons {
        ResolvedAddons(published: earlier ?? PublishedAddons(), needs: chosen.map(\.needs))
    }

    package func resolve() async throws -> ResolvedAddons {
        let (chosen, warnings) = try await available()
        var result = ResolvedAddons(warnings: warnings)
        for addon in chosen { try await add(addon, to: &result) }
        if !chosen.isEmpty, let known = found ?? earlier?.index.found, !known.isEmpty {
            result.published.index.found = known
        }
        if cluster.canReturnToKops {
            result.published.index.addons["kube-dns", default: AddonIndex.Entry()].isManaged = false
            return result
        }
        for name in undecided {
            result.warnings.append(
                "the cluster was made without the add-on \(name), which new clusters get; to decide about it,"
                    + " give it enabled: true or false in spec.addonOverrides"
            )
        }
        try await CustomAddons(resolver: self).add(to: &result)
        for name in Catalogue.builtInNames {
            guard let override = cluster.cluster.spec.override(of: name) else { continue }
            result.published.index.addons[name, default: AddonIndex.Entry()].isManaged = override.managed != false
        }
        var present = result.published.index.addons.keys.map { Addon.Origin.split($0).name }
        // The check of the spec says what remains of that entry.
        if cluster.cluster.spec.suitsOwnEnforcer { present.append(ClusterSpec.policyAddon) }
        for override in cluster.cluster.spec.addonOverrides
        where !present.contains(override.name) && override.enabled != false {
            result.warnings.append(
                "spec.addonOverrides: the cluster has no add-on \(override.name), so its entry has no effect"
            )
        }
        for (key, entry) in earlier?.index.addons ?? [:]
        where entry.inputs?["kubelet"] != nil && result.published.index.addons[key] == nil {
            result.warnings.append(
                "pods that have been started with the add-on \(Addon.Origin.split(key).name) depend on it; restart them all"
            )
        }
        return result
    }

    private func add(_ addon: CatalogueAddon, to result: inout ResolvedAddons) async throws {
        let (key, recipe) = (Addon.Origin.catalogue.key(of: addon.name), try addon.recipe.encoded(pretty: false))
        let old = (entry: earlier?.index.addons[key], manifest: earlier?.manifests[key])
        var entry = AddonIndex.Entry()
        entry.isManaged = addon.isManaged && !cluster.canReturnToKops && (addon.isStated || earlier?.isLost != true)
        if entry.isManaged, let field = addon.openVersionField, old.entry?.version == nil,
            old.entry != nil || earlier?.isLost == true
        {
            entry.isManaged = false
            result.warnings.append(
                "the add-on \(addon.name) is left as it is, since its release is not known and it must not skip one; set"
                    + " \(field) to that of its pods' image"
            )
        }
        if entry.isManaged {
            (entry.version, entry.isRequired, entry.inputs) = (
                addon.version, addon.isPodNetwork ? true : nil, ["recipe": recipe.sha256]
            )
            for (name, value) in addon.fixed.sorted(by: <) {
                if let before = old.entry?.inputs?["fixed \(name)"], before != value {
                    throw CommandFailure(
                        "\(addon.field.key(name)) cannot be changed from \(before), because running pods would lose their network",
                        remedy: "set it back, or create another cluster"
                    )
                }
                entry.inputs?["fixed \(name)"] = value
            }
            if !addon.needs.kubeletFlags.isEmpty { entry.inputs?["kubelet"] = "" }
            entry.inputs?["registry"] = rewrite?.text
            do {
                if let manifest = old.manifest, old.entry?.inputs == entry.inputs {
                    result.published.manifests[key] = manifest
                    entry.files = old.entry?.files
                    entry.images = old.entry?.images
                } else {
                    let (objects, files) = try await render(addon, recipe, locked: old.entry?.files ?? [])
                    entry.files = files
                    let json = try manifest(of: objects, from: "the add-on \(addon.name)", &entry)
                    result.published.manifests[key] = try SuccessionBridge.manifest(json, after: old.manifest)
                }
            } catch let failure as Failure where AddonFiles.isUnread(failure) {
                guard isUrgent, let kept = old.entry, let manifest = old.manifest else { throw failure }
                (result.published.manifests[key], entry) = (manifest, kept)
                result.warnings.append("\(failure.message), so it stays as it is")
            }
        }
        if let known = account ?? earlier?.index.account, recipe.contains(known.utf8) {
            result.published.index.account = known
        }
        result.published.index.addons[key] = entry
        result.needs.append(addon.needs)
    }

    /// The objects of an add-on, as its source has them now.
    package func objects(of addon: CatalogueAddon) async throws -> [JSONValue] {
        try await render(addon, addon.recipe.encoded(pretty: false), locked: []).objects
    }

    private func render(
        _ addon: CatalogueAddon,
        _ recipe: [UInt8],
        locked: [AssetLock.Entry]
    ) async throws -> (objects: [JSONValue], files: [AssetLock.Entry]) {
        guard !recipe.contains(Catalogue.unknownAccount.utf8) else {
            throw CommandFailure(
                "the add-on \(addon.name) names a role in the cloud, but the account is not known",
                remedy: "update the cluster once with credentials for the cloud, and without --target store"
            )
        }
        var fetched: [(bytes: [UInt8], entry: AssetLock.Entry)] = []
        for file in addon.files {
            let digest = acceptsNewDigests ? nil : locked.first { $0.path == file.path }?.sha256
            fetched.append(try await files.fetch(file, of: addon.name, locked: digest))
        }
        let objects = try await addon.objects(from: fetched.map(\.bytes), helm: Helm(for: cluster, in: world))
        return (objects, fetched.map(\.entry))
    }

    var rewrite: ImageRewrite? { ImageRewrite(cluster.cluster.spec) }

    /// The objects as they are published, with the cluster's names for their images; the entry keeps the former ones.
    func manifest(of objects: [JSONValue], from source: String, _ entry: inout AddonIndex.Entry) throws -> [UInt8] {
        if rewrite != nil { entry.images = ManifestImages.all(in: objects).sorted() }
        return try Self.manifest(of: ManifestImages.rewriting(objects, by: rewrite), from: source)
    }

    /// The objects as they are published; a Secret must be empty, for a controller or for protokube to fill.
    static func manifest(of objects: [JSONValue], from source: String) throws -> [UInt8] {
        for object in objects where object["kind"] == "Secret" && object["apiVersion"] == "v1" {
            guard ["data", "stringData"].contains(where: { object[$0]?.object?.isEmpty == false }) else { continue }
            throw CommandFailure(
                "\(source): \(try ObjectReference(object)) has data, which would be readable in the state store and in plans",
                remedy: "remove the data, and name sealed secrets in its annotation \(SecretSource.sealedAnnotation)"
            )
        }
        return try JSONValue.array(objects).encoded(pretty: false)
    }
}
