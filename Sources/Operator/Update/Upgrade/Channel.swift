// SPDX-License-Identifier: Apache-2.0
import ClusterState
package import Core
import Machines

/// The Kubernetes releases that somebody recommends.
///
/// - Shape: `spec.kubernetesVersions` of kops' `kind: Channel`; its images, defaults and kops releases do not apply.
package struct Channel: Sendable {
    private struct Entry {
        let range: VersionRange?
        let recommended: KubernetesVersion?
        var required: KubernetesVersion?
    }

    /// The name or location, for messages.
    let name: String
    private let entries: [Entry]
    /// The whole file, which only templates read.
    package private(set) var document: JSONValue = [:]

    /// The channel without any recommendation.
    static let disabled = Self(name: "none", entries: [])

    /// The default channel: the last patch release of each minor that was known when this program was released.
    ///
    /// - Source: [Patch Releases](https://kubernetes.io/releases/patch-releases/).
    static let stable = Self(
        name: "stable",
        entries: [
            KubernetesVersion.standard.description,
            "1.36.8", "1.35.12", "1.34.13", "1.33.13", "1.32.13", "1.31.14", "1.30.14", "1.29.14", "1.28.15", "1.27.16",
            "1.26.15", "1.25.16", "1.24.17", "1.23.17", "1.22.17", "1.21.14", "1.20.15",
        ].compactMap { KubernetesVersion($0) }.map {
            Entry(range: VersionRange(">=\($0.minorText).0"), recommended: $0)
        }
    )

    /// The release to prefer to another; the first range that contains it decides.
    package func recommendation(for version: KubernetesVersion) -> KubernetesVersion? {
        entry(for: version)?.recommended
    }

    /// The oldest release that the channel accepts in place of another.
    func requirement(for version: KubernetesVersion) -> KubernetesVersion? { entry(for: version)?.required }

    /// The recommended release of a minor; `nil` if there is none.
    func release(ofMinor minor: Int) -> KubernetesVersion? {
        entries.compactMap(\.recommended).first { $0.isSupported && $0.minor == minor }
    }

    /// A pre-release belongs with its release, although it is below a bound such as `>=1.36.0`.
    private func entry(for version: KubernetesVersion) -> Entry? {
        entries.first { $0.range?.contains(version.release) == true }
    }
}

extension Channel {
    /// Decodes a channel file; pre-releases in it count as no recommendation.
    package init(_ document: JSONValue, name: String) throws {
        guard document["kind"] ?? "Channel" == "Channel", let list = document["spec"]?["kubernetesVersions"]?.array
        else {
            throw CommandFailure(
                "\(name) is not a channel",
                remedy: "use a file with the list spec.kubernetesVersions, as kops' channels have it"
            )
        }
        let entries = try list.enumerated().map { number, entry in
            func invalid(_ field: String, example: String) -> CommandFailure {
                CommandFailure(
                    "\(name): spec.kubernetesVersions[\(number)].\(field) is not valid",
                    remedy: "write it like \(example)"
                )
            }
            func version(_ field: String) throws -> KubernetesVersion? {
                guard let value = entry[field], value != .null, value != "" else { return nil }
                guard let text = value.string, KubernetesVersion(reported: text) != nil else {
                    throw invalid(field, example: "1.34.3")
                }
                return KubernetesVersion(text).flatMap { $0.isPrerelease ? nil : $0 }
            }
            guard entry.object != nil, let text = (entry["range"] ?? "").string, let range = VersionRange(text) else {
                throw invalid("range", example: "\">=1.34.0 <1.35.0\"")
            }
            return Entry(
                range: range,
                recommended: try version("recommendedVersion"),
                required: try version("requiredVersion")
            )
        }
        self.init(name: name, entries: entries)
        self.document = document
    }
}
