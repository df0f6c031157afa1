// SPDX-License-Identifier: Apache-2.0
package import Addons
package import ClusterAPI
import Core

/// A step between two releases of an add-on whose project supports only steps from the last patch of a minor to the next.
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
                from.major == to.major, from.minor != to.minor
            else { continue }
            func newest(_ minor: Int) -> KubernetesVersion? {
                Self.version(entry.newest(ofMinor: minor, like: from)?["version"]?.string)
            }
            let minor = from.minor + (to.minor - from.minor).signum()
            let patch = newest(from.minor).flatMap { to > from && $0 > from ? $0 : nil }
            guard patch != nil || minor != to.minor else { continue }
            let step: String = (patch ?? newest(minor))?.description ?? "a release of \(from.major).\(minor)"
            let rule =
                minor == to.minor ? "must take the last patch of its minor first" : "must not skip a minor release"
            return Self(
                message: "the add-on \(entry.name) would go from \(from) to \(to), but \(rule)",
                remedy:
                    "set \(entry.versionField(in: spec)) to \(step), update the cluster, and take the next step once it validates"
            )
        }
        return nil
    }

    private static func version(_ text: String?) -> KubernetesVersion? {
        text.flatMap { KubernetesVersion(reported: $0) }
    }
}
