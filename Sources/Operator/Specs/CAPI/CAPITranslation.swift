// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core

/// An object of Cluster API as the object of kops that says the same; only the latter is ever stored.
package struct CAPITranslation: Sendable {
    package let object: APIObject
    private let kind: CAPIKind
    /// The releases that a template names, by component; kops' groups have no such field.
    private let versions: [String: String]

    private static let versionsPath = CAPIKind.machine + ["versions"]

    /// Translates a document; `nil` if it is not of Cluster API.
    ///
    /// - Throws: ``SpecError`` with the paths of the document.
    package init?(_ document: JSONValue) throws(SpecError) {
        var reader = CAPIReader(document)
        guard let version = reader.text(["apiVersion"]), version.hasPrefix("cluster.") else { return nil }
        let named = reader.text(["kind"]) ?? "object"
        let subject = "\(named) \(document["metadata"]?["name"]?.string ?? "without a name")"
        guard version == CAPIKind.apiVersion, let kind = CAPIKind(rawValue: named) else {
            let problem =
                version == CAPIKind.apiVersion
                ? SpecProblem(
                    SpecPath("kind"),
                    "cannot be declared",
                    remedy: "use Cluster, MachineDeployment or MachineSet"
                )
                : SpecProblem(
                    SpecPath("apiVersion"),
                    "\(version) is not supported",
                    remedy: "use \(CAPIKind.apiVersion)"
                )
            throw SpecError(subject: subject, problems: [problem])
        }
        let translated = reader.translate(kind)
        var versions: [String: String] = [:]
        for name in kind == .cluster ? [] : ["controlPlane", "kubelet"] {
            versions[name] = reader.text(Self.versionsPath + [name])
        }
        guard reader.problems.isEmpty else { throw SpecError(subject: subject, problems: reader.problems) }
        let object: APIObject
        do throws(SpecError) {
            object = try APIObject(document: translated)
        } catch {
            throw SpecError(subject: subject, problems: kind.locating(error.problems))
        }
        self.object = object
        self.kind = kind
        self.versions = versions
    }

    /// An error of ``object`` in the terms of the document.
    package func locating(_ error: SpecError) -> SpecError {
        SpecError(subject: subject, problems: kind.locating(error.problems))
    }

    /// Refuses releases other than the cluster's, since a group cannot have its own.
    package func versionError(in cluster: Cluster) -> SpecError? {
        let problems = versions.sorted { $0.key < $1.key }.compactMap { name, stated -> SpecProblem? in
            guard let expected = cluster.capiVersions[name], KubernetesVersion(stated) != expected else { return nil }
            return SpecProblem(
                SpecPath((Self.versionsPath + [name]).map(SpecPath.Part.key)),
                "is \(stated), but the cluster has \(expected)",
                remedy: "remove it, or upgrade the cluster as a whole"
            )
        }
        return problems.isEmpty ? nil : SpecError(subject: subject, problems: problems)
    }

    private var subject: String { "\(kind.rawValue) \(object.metadata.name)" }
}

extension CAPIKind {
    /// Moves problems from the fields of kops to where this kind has them.
    fileprivate func locating(_ problems: [SpecProblem]) -> [SpecProblem] {
        // `replicas` sets both sizes, and is wrong only once.
        let ofReplicas = problems.filter { $0.path == SpecPath("spec", "minSize") }.map(\.message)
        return problems.filter { $0.path != SpecPath("spec", "maxSize") || !ofReplicas.contains($0.message) }
            .map { locating($0) }
    }

    private func locating(_ problem: SpecProblem) -> SpecProblem {
        let places = fields.map { (kops: ["spec"] + $0.kops, capi: $0.capi) } + [(kops: ["spec"], capi: providerSpec)]
        let parts = problem.path.parts
        guard let place = places.first(where: { parts.starts(with: $0.kops.map(SpecPath.Part.key)) }) else {
            return problem
        }
        let path = SpecPath(place.capi.map(SpecPath.Part.key) + parts.dropFirst(place.kops.count))
        return SpecProblem(path, problem.message, remedy: problem.remedy)
    }
}
