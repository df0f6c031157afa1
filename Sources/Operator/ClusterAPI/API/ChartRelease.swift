// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// An element of `spec.addons` that is a Helm chart, with its defaults.
package struct ChartRelease: Sendable {
    /// Where a chart comes from.
    package enum Source: Sendable, Equatable {
        /// A web server with an `index.yaml`.
        case repository(url: String, chart: String)
        /// A reference that begins with `oci://`, without a tag.
        case registry(String)
        /// A folder or an archive on the operator's computer.
        case path(String)
    }

    package let spec: AddonSpec
    package let source: Source
    /// Only a chart on the operator's computer may lack one.
    package let version: String?
    package let name: String
    private let chart: String
    /// The tag of a reference to a registry, as a version.
    private let tag: String?

    package var namespace: String { spec.namespace ?? "default" }

    /// Returns `nil` for a manifest.
    package init?(_ spec: AddonSpec) {
        guard let chart = spec.chart else { return nil }
        var repository = spec.repository ?? ""
        while repository.hasSuffix("/") { repository.removeLast() }
        let reference = repository.hasPrefix("oci://") ? "\(repository)/\(chart)" : chart
        var base = String(reference.split(separator: "/").last ?? "")
        var tag: String?
        if reference.hasPrefix("oci://") {
            let digest = String(base.drop { $0 != "@" })
            let parts = base.prefix { $0 != "@" }.split(separator: ":", maxSplits: 1).map { String($0) }
            let folder = String(reference.dropLast(base.count))
            base = parts.first ?? ""
            // A tag cannot have a plus.
            if parts.count == 2 { tag = parts[1].replacing("_", with: "+") }
            source = .registry(folder + base + digest)
        } else if spec.repository != nil {
            source = .repository(url: repository, chart: chart)
        } else {
            source = .path(String(chart.trimmingPrefix("file://")))
            base = base.replacing(#/(-v?[0-9]+\.[0-9]+.*)?\.tgz$/#, with: "")
        }
        self.spec = spec
        self.chart = chart
        self.tag = tag
        version = spec.version ?? tag
        name = spec.name ?? base
    }

    func problems(at path: SpecPath) -> [SpecProblem] {
        var problems: [SpecProblem] = []
        func require(_ isRight: Bool, _ field: String, _ message: String, _ remedy: String) {
            if !isRight { problems.append(SpecProblem(path.key(field), message, remedy: remedy)) }
        }
        func require(_ isRight: Bool, _ field: String, mustBe expected: String, _ remedy: String) {
            if !isRight { problems.append(SpecProblem(path.key(field), mustBe: expected, remedy: remedy)) }
        }
        require(spec.manifest.isEmpty, "manifest", "cannot stand beside a chart", "make two entries of them")
        require(
            isWellFormed,
            "chart",
            mustBe: "a name in the repository, an oci:// reference or a path",
            "write nginx with a repository, oci://host/path/nginx without a password, or ./nginx"
        )
        require(
            spec.repository.map(Self.isRepository) ?? true,
            "repository",
            mustBe: "the URL of a repository",
            "use https://, http:// or oci://, and give a password to helm repo add or helm registry login instead"
        )
        guard problems.isEmpty else { return problems }
        require(
            version.map(Self.isExact) ?? isLocal,
            "version",
            mustBe: "one version of the chart",
            "write it in full, such as 1.2.3; a range cannot be locked"
        )
        require(tag == nil || tag == version, "version", "differs from the tag of the chart", "remove one of them")
        require(
            DNSName.isLabel(name) && name.count <= 53,
            "name",
            mustBe: "at most 53 lower-case letters, digits and dashes",
            "give the release such a name"
        )
        require(
            DNSName.isLabel(namespace),
            "namespace",
            mustBe: "at most 63 lower-case letters, digits and dashes",
            "correct it"
        )
        return problems
    }

    package var isLocal: Bool {
        if case .path = source { true } else { false }
    }

    private var isWellFormed: Bool {
        if spec.repository != nil { return chart.wholeMatch(of: #/\w[\w.\/-]*/#) != nil && !chart.hasSuffix("/") }
        if chart.hasPrefix("oci://") {
            return chart.wholeMatch(of: #/oci:\/\/[^\/@?#\s]+(\/[\w.-]+)+(:[\w.+-]+)?(@sha256:[0-9a-f]{64})?/#) != nil
        }
        if chart.hasPrefix("file://") { return chart.count > "file://".count }
        return chart.firstRange(of: "://") == nil && (chart.contains("/") || chart == "." || chart.hasSuffix(".tgz"))
    }

    /// helm gets the URL as an argument, so it must have no password and no query.
    private static func isRepository(_ url: String) -> Bool {
        url.wholeMatch(of: #/(https|http|oci):\/\/[^\/@?#\s]+(\/[^?#\s]*)?/#) != nil
    }

    private static func isExact(_ version: String) -> Bool {
        version.wholeMatch(of: #/v?[0-9]+\.[0-9]+\.[0-9]+([-+][0-9A-Za-z.+-]+)?/#) != nil
    }
}

extension ClusterSpec {
    /// The charts among the operator's own add-ons.
    package var charts: [ChartRelease] { addons.compactMap { ChartRelease($0) } }
}
