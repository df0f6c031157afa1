// SPDX-License-Identifier: Apache-2.0
package import Core
import NodeAPI

/// A source of the operator's own add-ons.
package struct AddonSpec: Sendable, Equatable {
    /// The URL of a channel (`kind: Addons`) or of a plain manifest; empty for a chart.
    package var manifest = ""
    /// A chart's name in `repository`, an `oci://` reference, or the path of a folder or an archive.
    package var chart: String?
    package var repository: String?
    package var version: String?
    /// The name of the release, and so of the add-on.
    package var name: String?
    package var namespace: String?
    package var values: JSONValue?
    package var skipHooks: Bool?

    package init() {}

    /// As it is written.
    package var document: JSONValue { encoded }
}

extension AddonSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        var url: String? = manifest.isEmpty ? nil : manifest
        fields.field("manifest", &url)
        manifest = url ?? ""
        fields.field("chart", &chart)
        fields.field("name", &name)
        fields.field("namespace", &namespace)
        fields.field("repository", &repository)
        fields.field("skipHooks", &skipHooks)
        fields.field("values", &values)
        fields.field("version", &version)
    }
}

extension ClusterCheck {
    /// Of a URL only the form is checked, since the files are read by each update.
    func addonProblems() -> [SpecProblem] {
        var problems = clouds.addons.problems(in: self)
        var releases: Set<String> = []
        for (number, addon) in cluster.spec.addons.enumerated() {
            let path = SpecPath("spec", "addons").index(number)
            guard let release = ChartRelease(addon) else {
                problems += addon.manifestProblems(at: path)
                continue
            }
            problems += release.problems(at: path)
            if !releases.insert(release.name).inserted {
                let remedy = "give each release a name of its own"
                problems.append(SpecProblem(path.key("name"), "\"\(release.name)\" is used twice", remedy: remedy))
            }
        }
        return problems
    }
}

extension AddonSpec {
    fileprivate func manifestProblems(at path: SpecPath) -> [SpecProblem] {
        guard !manifest.isEmpty else {
            return [SpecProblem(path, "has neither a manifest nor a chart", remedy: "give it one of them")]
        }
        let stated: [String: JSONValue] = document.object ?? [:]
        let strays = stated.keys.sorted().filter { $0 != "manifest" }.map {
            SpecProblem.unsupported(path.key($0), "is only for a chart", remedy: "remove it")
        }
        guard ManifestURL(manifest) == nil else { return strays }
        let remedy = "use https://host/path, s3://bucket/key, gs://bucket/key or file:///path, without a password"
        return strays + [SpecProblem(path.key("manifest"), mustBe: "the URL of a file", remedy: remedy)]
    }
}
