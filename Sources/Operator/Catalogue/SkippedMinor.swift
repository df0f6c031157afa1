// SPDX-License-Identifier: Apache-2.0
package import Addons
package import ClusterAPI
import Core

/// A step between two releases of an add-on whose project supports only steps between consecutive minor releases.
package struct SkippedMinor {
    package let message, remedy: String

    /// The first one between the published add-ons and the next; `nil` if there is none.
    package static func first(
        from old: AddonIndex,
        to new: AddonIndex,
        in catalogue: Catalogue,
        spec: ClusterSpec
    ) -> Self? {
        for entry in catalogue.entries where entry.needsConsecutiveMinors {
            let key = Addon.Origin.catalogue.key(of: entry.name)
            guard let from = Self.version(old.addons[key]?.version), let to = Self.version(new.addons[key]?.version),
                from.major == to.major, abs(to.minor - from.minor) > 1
            else { continue }
            let minor = from.minor + (to.minor - from.minor).signum()
            let listed: [KubernetesVersion] = entry.versions.compactMap { Self.version($0) }
            let newest = listed.filter { $0.major == from.major && $0.minor == minor }.max()
            let step: String = newest?.description ?? "a release of \(from.major).\(minor)"
            let hasSetting = entry.defaults.keys.contains("version") && spec.override(of: entry.name)?.version == nil
            let field: String = hasSetting ? "spec.\(entry.field).version" : "its version in spec.addonOverrides"
            return Self(
                message: "the add-on \(entry.name) would go from \(from) to \(to), but must not skip a minor release",
                remedy: "set \(field) to \(step), update the cluster, and take the next step once it validates"
            )
        }
        return nil
    }

    /// The same between what two specs ask for.
    package static func first(from old: ResolvedCluster, to new: ResolvedCluster, in catalogue: Catalogue) -> Self? {
        func index(of cluster: ResolvedCluster) -> AddonIndex {
            var index = AddonIndex()
            for addon in catalogue.addons(of: cluster, keepsDefault: { _ in false }) where addon.isManaged {
                index.addons[Addon.Origin.catalogue.key(of: addon.name), default: AddonIndex.Entry()].version =
                    addon.version
            }
            return index
        }
        return first(from: index(of: old), to: index(of: new), in: catalogue, spec: new.cluster.spec)
    }

    private static func version(_ text: String?) -> KubernetesVersion? {
        text.flatMap { KubernetesVersion(reported: $0) }
    }
}
