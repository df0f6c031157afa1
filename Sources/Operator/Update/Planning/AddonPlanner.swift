// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
import Clouds
import ClusterAPI
import ClusterState
import Core
import Machines
import StateStore

/// Chooses the add-ons of the next generation, and checks them against those that run.
struct AddonPlanner: UpdatePart {
    let context: UpdateContext
    let stored: StoredCluster

    private var standing: GenerationHealth { stored.standing }

    /// The add-ons of the next generation, given the ID of the account in the cloud if that is known.
    func resolve(in account: String?, beside snapshot: (any CloudSnapshot)?) async throws -> ResolvedAddons {
        let earlier =
            if let past = request.past { Optional(past.addons) } else {
                try await PublishedAddons.latest(of: cluster.name, at: standing, in: repository)
            }
        var addons = try await resolve(after: earlier, in: account, beside: snapshot)
        if cluster.enforcesPolicies, let earlier { addons.published.keepSuperseded(PolicyHandover.key, of: earlier) }
        return addons
    }

    private func resolve(
        after earlier: PublishedAddons?,
        in account: String?,
        beside snapshot: (any CloudSnapshot)?
    ) async throws -> ResolvedAddons {
        // The sources may have changed since, or be gone.
        if request.past != nil { return AddonResolver(cluster: cluster, earlier: earlier, world: world).unchanged }
        var resolver = AddonResolver(cluster: cluster, earlier: earlier, world: world, account: account)
        // Errors of the sources would quote their URLs and contents.
        if options.withholdsFreeText { return earlier == nil ? ResolvedAddons() : resolver.unchanged }
        // Deleting a group may be urgent, and is no occasion to sign what a source has changed.
        if let spec = request.edit?.replaced["spec/cluster.json"] {
            resolver.isUrgent = standing.generation?.manifest.objects["spec/cluster.json"] == spec.bytes.sha256
        }
        resolver.acceptsNewDigests = options.acceptsNewDigests
        resolver.found = try await (snapshot as? any AddonInforming)?.addonParameters(of: cluster)
        let resolved = try await resolver.resolve()
        let skipped = SkippedMinor.first(
            from: earlier?.index ?? AddonIndex(),
            to: resolved.published.index,
            in: Catalogue.standard,
            spec: cluster.cluster.spec
        )
        if let skipped { throw CommandFailure(skipped.message, remedy: skipped.remedy) }
        return resolved
    }

    /// What the control plane will not be able to do with the add-ons among the objects of the next generation.
    func warnings(about addons: ResolvedAddons, in objects: [String: [UInt8]]) async throws -> [String] {
        var warnings = addons.warnings
        if cluster.cluster.spec.kubeDNS?.provider == "KubeDNS",
            objects[AddonIndex.objectName(of: "kube-dns")]?.contains("Corefile".utf8) == true
        {
            warnings.append(
                "spec.kubeDNS.provider: the file repository has an image for DNS, which runs instead of KubeDNS; remove the field"
            )
        }
        for (name, bytes) in objects.sorted(by: { $0.key < $1.key }) {
            guard let key = AddonIndex.key(of: name), let current = standing.generation,
                current.manifest.objects[name] ?? bytes.sha256 != bytes.sha256,
                let old = try await unlessDamaged({ try await current.object(named: name) })
            else { continue }
            warnings += try ImmutableFields.changes(from: Addon(key: key, json: old), to: Addon(key: key, json: bytes))
        }
        return warnings
    }

    /// Refuses to make local-path a second default StorageClass, since new claims would silently get directories.
    ///
    /// - Returns: A warning if the cluster could not be asked.
    func refuseSecondDefaultClass(among addons: ResolvedAddons) async throws -> [String] {
        guard cluster.hasLocalPathProvisioner else { return [] }
        let own = "local-path"
        var defaults = StorageClasses.defaults(among: try addons.published.addons().flatMap(\.objects))
        guard defaults.contains(own) else { return [] }
        var warnings: [String] = []
        if !stored.board.reports.isEmpty, let current = standing.generation {
            // Those of the former add-ons change with this update.
            let former = StorageClasses.defaults(
                among: try await PublishedAddons(of: current).addons().flatMap(\.objects)
            )
            let path = StorageClasses.collection
            if let live = former.contains(own)
                ? [] : try await world.itemsUnlessDown(at: path, of: cluster, in: repository)
            {
                defaults += StorageClasses.defaults(among: live).filter { !former.contains($0) }
            } else {
                warnings = [
                    "spec.localPathProvisioner: the API does not say whether the cluster has a default StorageClass already"
                ]
            }
        }
        guard let other = defaults.first(where: { $0 != own }) else { return warnings }
        let problem = SpecProblem(
            SpecPath("spec", "localPathProvisioner", "defaultClass"),
            "\(other) is the default StorageClass already",
            remedy: "set this to false"
        )
        throw SpecError(subject: "Cluster \(cluster.name)", problems: [problem])
    }
}
