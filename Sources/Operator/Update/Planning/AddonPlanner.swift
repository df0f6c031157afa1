// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
import Clouds
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import StateStore

extension ClusterUpdate {
    /// The add-ons of the next generation, given the ID of the account in the cloud if that is known.
    func resolveAddons(
        over standing: GenerationHealth,
        account: String?,
        beside snapshot: (any CloudSnapshot)?
    ) async throws -> ResolvedAddons {
        // The sources may have changed since, or be gone.
        if let past = request.past {
            return AddonResolver(cluster: cluster, earlier: past.addons, world: world).unchanged
        }
        let earlier = try await PublishedAddons.latest(of: cluster.name, at: standing, in: repository)
        var resolver = AddonResolver(cluster: cluster, earlier: earlier, world: world, account: account)
        // Errors of the sources would quote their URLs and contents.
        if request.withholdsFreeText { return earlier == nil ? ResolvedAddons() : resolver.unchanged }
        // Deleting a group may be urgent, and is no occasion to sign what a source has changed.
        if let spec = request.edit?.replaced["spec/cluster.json"] {
            resolver.isUrgent = standing.generation?.manifest.objects["spec/cluster.json"] == spec.bytes.sha256
        }
        resolver.acceptsNewDigests = request.acceptsNewDigests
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
    func addonWarnings(about objects: [String: [UInt8]], over standing: GenerationHealth) async throws -> [String] {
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
                let old = try? await current.object(named: name)
            else { continue }
            warnings += try ImmutableFields.changes(from: Addon(key: key, json: old), to: Addon(key: key, json: bytes))
        }
        return warnings
    }
}
