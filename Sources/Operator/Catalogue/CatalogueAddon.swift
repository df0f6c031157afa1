// SPDX-License-Identifier: Apache-2.0

package import Addons
package import ClusterAPI
package import Core
import KubeAPI

/// An entry of the catalogue, filled in for one cluster.
package struct CatalogueAddon: Sendable {
    package let name, version: String
    /// The field that switches it on.
    package let field: SpecPath
    package let isPodNetwork: Bool
    /// Whether the spec asks for it, as opposed to leaving it to the default.
    package let isStated: Bool
    package let isManaged: Bool
    package let files: [AddonFile]
    package let needs: AddonNeeds
    /// All else that its objects are made from.
    package let recipe: JSONValue
    /// The settings that cannot be changed once it runs.
    package let fixed: [String: String]
    /// The add-on at the release that comes next, should the files of this one not be had; at most one.
    package private(set) var fallbacks: [CatalogueAddon] = []
    /// The last minor of Kubernetes that its project tests it with, if the cluster's is later.
    package let lastTestedMinor: Int?
    /// Why it is not at a better release.
    package private(set) var advice: String?
    /// The field in which to name its release, if the right one follows from the one that runs.
    package private(set) var openVersionField: String?
    let refusals, warnings: [SpecProblem]
    private let override: AddonOverride?
    private let parse: ManifestParser

    /// Returns `nil` if the entry has no release for the cluster.
    init?(_ entry: CatalogueEntry, for subject: AddonSubject, _ parameters: JSONValue, parse: @escaping ManifestParser)
    {
        // Without a pattern for other releases, a setting `version` only names the tag of an image.
        let setting =
            entry.document["otherReleases"] == nil ? nil : entry.settings(in: subject.spec)["version"]?.scalarText
        if let stated = subject.cluster.spec.override(of: entry.name)?.version ?? setting {
            guard let release = entry.release(stated) else { return nil }
            self.init(entry, at: release, for: subject, parameters, parse: parse)
            return
        }
        let choice = ReleaseChoice(of: entry, for: subject)
        guard let release = choice.releases.first else { return nil }
        self.init(entry, at: release, for: subject, parameters, parse: parse)
        fallbacks = choice.releases.dropFirst().map { Self(entry, at: $0, for: subject, parameters, parse: parse) }
        advice = choice.advice
        if entry.needsConsecutiveMinors, !subject.isFromKops {
            openVersionField = entry.versionField(in: subject.cluster.spec)
        }
    }

    private init(
        _ entry: CatalogueEntry,
        at release: JSONValue,
        for subject: AddonSubject,
        _ parameters: JSONValue,
        parse: @escaping ManifestParser
    ) {
        var interpolator = Interpolator(parameters: parameters)
        let kops = subject.cluster.hasKopsDefaults ? interpolator.filled(entry.document["kopsSettings"]) : .none
        let settings = entry.settings(in: subject.spec, kops: kops)
        let override = subject.cluster.spec.override(of: entry.name)
        interpolator.parameters["settings"] = settings
        interpolator.parameters["release"] = release
        interpolator.parameters["notices"] = entry.notices(in: override)
        interpolator.parameters["let"] = interpolator.filled(entry.document["let"])
        func part(_ name: String) -> JSONValue? { interpolator.filled(entry.document[name]) }
        func remarks(_ name: String) -> [SpecProblem] {
            (part(name)?.array ?? []).map { remark in
                let path = remark["field"]?.string.map(entry.path.key) ?? entry.path
                return SpecProblem(path, remark["message"]?.string ?? "", remedy: remark["remedy"]?.string)
            }
        }
        name = entry.name
        version = release["version"]?.string ?? ""
        lastTestedMinor = release["tested"]?.wholeNumber.flatMap { $0 < subject.kubernetes.minor ? $0 : nil }
        field = entry.path
        isPodNetwork = entry.isPodNetwork
        isStated = entry.isChosen(in: subject.spec, override) == true
        isManaged = override?.managed ?? (settings["managed"] != .bool(false))
        let used = part("use")?.array?.compactMap(\.string)
        files = entry.files(of: release).filter { used?.contains($0.name) ?? true }
        needs = AddonNeeds(part("needs"))
        fixed = part("fixed")?.object?.compactMapValues(\.scalarText) ?? [:]
        refusals = remarks("refusals") + entry.refusals(of: needs, in: subject.rules)
        warnings = remarks("warnings")
        self.override = override
        self.parse = parse
        // An add-on is rendered again only if its recipe changes, so that has to hold every input.
        var recipe: JSONValue = ["files": .array(files.map { [.string($0.url), .string($0.sha256 ?? "")] })]
        for name in ["chart", "namespace", "objects", "replace", "values"] { recipe[name] = part(name) }
        recipe["patches"] = .array((part("patches")?.array ?? []) + Self.access(for: needs, in: subject))
        // Only the minor release counts, so that a patch release of Kubernetes renders no chart again.
        if recipe["chart"] == .bool(true) { recipe["kubernetes"] = .string("1.\(subject.kubernetes.minor).0") }
        recipe["override"] = override?.document
        self.recipe = recipe
    }

    /// Gives the workload that calls the cloud credentials of its own, or else a place where it gets a machine's.
    private static func access(for needs: AddonNeeds, in subject: AddonSubject) -> [JSONValue] {
        guard let workload = needs.workload, let identity = needs.identity else { return [] }
        if let pod = subject.rules.credentials(for: identity, in: subject.cluster, account: subject.account) {
            return [["target": workload, "patch": ["spec": ["template": ["spec": pod]]]]]
        }
        // A DaemonSet runs on every machine anyway, whose role then has the permissions.
        guard workload["kind"] == "Deployment" else { return [] }
        let taints = ["CriticalAddonsOnly", "node.kubernetes.io/not-ready"] + needs.toleratedTaints
        let pod: JSONValue = [
            "hostNetwork": true, "nodeSelector": ["node-role.kubernetes.io/control-plane": ""],
            "tolerations": subject.tolerations(besides: taints),
        ]
        // A successor could not start beside the pod that has its ports.
        let strategy: JSONValue = ["type": "RollingUpdate", "rollingUpdate": ["maxSurge": 0, "maxUnavailable": 1]]
        return [["target": workload, "patch": ["spec": ["strategy": strategy, "template": ["spec": pod]]]]]
    }

    /// Its objects, given the contents of its ``files``.
    package func objects(from contents: [[UInt8]], helm: Helm) async throws -> [JSONValue] {
        let namespace = recipe["namespace"]?.string
        var documents: [JSONValue] = []
        for (file, bytes) in zip(files, contents) {
            guard let kubernetes = recipe["kubernetes"]?.string else {
                documents += try parse(String(decoding: bytes, as: UTF8.self), file.url)
                continue
            }
            let values = [recipe["values"], override?.values].compactMap(\.self)
            let text = try await helm.render(
                bytes,
                as: name,
                in: namespace ?? "default",
                values: values,
                kubernetes: kubernetes
            )
            documents += try parse(text, file.url)
        }
        var objects = try AddonReader.objects(in: documents, from: "the add-on \(name)")
        for pair in recipe["replace"]?.array ?? [] {
            guard let old = pair[0]?.string, let new = pair[1]?.scalarText, old != new else { continue }
            let replaced = objects.map { $0.replacing(old, with: new) }
            // Otherwise a release without that text would silently lose the setting.
            guard replaced != objects else {
                throw Failure(
                    invalidAddon: "the add-on \(name) \(version) has no \(old) to replace",
                    hint: "use a release of the catalogue"
                )
            }
            objects = replaced
        }
        if let namespace, recipe["chart"] != .bool(true) { objects = Self.moving(objects, to: namespace) }
        objects += recipe["objects"]?.array ?? []
        for patch in recipe["patches"]?.array ?? [] {
            objects = try Patch(patch, at: "the catalogue's patch of \(name) \(version)", parse: parse).applied(
                to: objects
            )
        }
        return try override?.customising(objects, parse: parse) ?? objects
    }

    /// Puts objects into a namespace, along with the references to their service accounts, as kustomize does.
    private static func moving(_ objects: [JSONValue], to namespace: String) -> [JSONValue] {
        let accounts = objects.filter { $0["kind"] == "ServiceAccount" }.map(\.objectName)
        return objects.map { object in
            var object = object
            let isClusterWide = (try? ObjectReference(object))?.isClusterWide == true
            object["metadata"]?["namespace"] = isClusterWide ? .none : .string(namespace)
            guard var subjects = object["subjects"]?.array else { return object }
            for index in subjects.indices
            where subjects[index]["kind"] == "ServiceAccount"
                && accounts.contains(subjects[index]["name"]?.string ?? "")
            {
                subjects[index]["namespace"] = .string(namespace)
            }
            object["subjects"] = .array(subjects)
            return object
        }
    }
}

extension AddonOverride {
    /// An add-on's objects after the operator's patches.
    package func patching(_ objects: [JSONValue], parse: ManifestParser) throws -> [JSONValue] {
        try patches.enumerated().reduce(objects) { objects, patch in
            try Patch(patch.element, at: "spec.addonOverrides: patches[\(patch.offset)] of \(name)", parse: parse)
                .applied(to: objects)
        }
    }
}

extension JSONValue {
    fileprivate func replacing(_ old: String, with new: String) -> JSONValue {
        switch self {
        case .string(let text): .string(text.replacing(old, with: new))
        case .array(let elements): .array(elements.map { $0.replacing(old, with: new) })
        // Its texts are documentation, which may quote the same words.
        case .object where self["kind"] == "CustomResourceDefinition": self
        case .object(let members): .object(members.mapValues { $0.replacing(old, with: new) })
        default: self
        }
    }
}
