// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI
import NodeAPI

/// The add-ons that carry the pod network, Services or DNS, whose changes get an ``AddonTrial``.
extension Addon {
    /// On a workload, it says that the operator has chosen its strategy.
    package static let ownStrategyAnnotation = "kopslite.io/own-strategy"
    /// In a template of pods: the digest of their ConfigMaps at the last change of those.
    package static let markAnnotation = "kopslite.io/configuration"
    /// On a ConfigMap that is named after its contents: the name of the one that it stands for.
    private static let copyAnnotation = "kopslite.io/copy-of"
    /// Beside it: the digest of the contents with which pods have last read that one itself.
    private static let originalAnnotation = "kopslite.io/original"

    private static let carriers: Set = [
        "amazon-vpc", "calico", "cilium", "flannel", "kindnet", "kube-dns", "kube-network-policies", "kube-proxy",
        "kube-router", "metallb", "node-local-dns",
    ]
    /// The members of volumes, of `envFrom` and of `env` that name a ConfigMap.
    package static let configMapSources: Set = ["configMap", "configMapRef", "configMapKeyRef"]

    package var isCarrier: Bool { [.builtIn, .catalogue].contains(origin) && Self.carriers.contains(name) }

    /// Whether its pods can be given a copy of a ConfigMap; Cilium's agent asks the API for its own by name.
    package var takesCopies: Bool { isCarrier && name != "cilium" }

    /// Whether an object is a workload that rolls, by a strategy that the operator has not chosen.
    package static func isPaced(_ object: JSONValue) -> Bool {
        let strategy = object.member(at: "spec.updateStrategy") ?? object.member(at: "spec.strategy")
        return ["DaemonSet", "Deployment"].contains(object["kind"]?.string)
            && (strategy?["type"]?.string ?? "RollingUpdate") == "RollingUpdate"
            && object.annotation(ownStrategyAnnotation) == nil
    }

    /// The ConfigMaps of which its pods read copies, with the digests of their contents before the first copy.
    package var originals: [String: String] {
        var digests: [String: String] = [:]
        for object in objects {
            guard let name = object.annotation(Self.copyAnnotation) else { continue }
            digests[name] = object.annotation(Self.originalAnnotation)
        }
        return digests
    }

    /// The add-on with a copy of a ConfigMap, which its pods read instead; the original stays for other readers.
    package func copying(_ map: JSONValue, digest: String, original: String) -> Addon {
        let name = "\(map.objectName)-\(digest.prefix(10))"
        let marks = JSONValue.object([
            Self.copyAnnotation: .string(map.objectName), Self.originalAnnotation: .string(original),
        ])
        var result = renaming([map.objectName: name])
        result.objects.append(map.overlaid(with: ["metadata": ["name": .string(name), "annotations": marks]]))
        return result
    }

    /// The add-on with pods that read the originals.
    package var withoutCopies: Addon {
        var names: [String: String] = [:]
        for object in objects {
            if let original = object.annotation(Self.copyAnnotation) { names[object.objectName] = original }
        }
        var result = renaming(names)
        result.objects.removeAll { $0.annotation(Self.copyAnnotation) != nil }
        return result
    }

    /// Its objects without what only tells of earlier generations, so that a revert equals what it returns to.
    var essence: [JSONValue] {
        withoutCopies.objects.map { object in
            var template = object.member(at: "spec.template")?.overlaid(with: ["metadata": ["annotations": [:]]])
            template?["metadata"]?["annotations"]?[Self.markAnnotation] = .none
            var object = object
            object["spec"]?["template"] = template
            return object
        }
    }

    /// Whether one of its programs has another tag or digest than in an earlier generation.
    func hasOtherImages(than earlier: Addon) -> Bool {
        let before = earlier.tags
        return tags.contains { before[$0.key, default: $0.value] != $0.value }
    }

    /// By the last part of each image's name, which a change of the registry leaves alone.
    private var tags: [Substring: Set<Substring>] {
        var tags: [Substring: Set<Substring>] = [:]
        for container in objects.flatMap({ $0.member(at: "spec.template.spec.containers")?.array ?? [] }) {
            let image = container["image"]?.string?.split(separator: "/").last ?? ""
            let name = image.prefix { $0 != ":" && $0 != "@" }
            tags[name, default: []].insert(image.dropFirst(name.count))
        }
        return tags
    }

    private func renaming(_ names: [String: String]) -> Addon {
        func renamed(_ value: JSONValue) -> JSONValue {
            if let elements = value.array { return .array(elements.map(renamed)) }
            guard var members = value.object?.mapValues(renamed) else { return value }
            for source in Self.configMapSources {
                guard let name = members[source]?["name"]?.string, let new = names[name] else { continue }
                members[source]?["name"] = .string(new)
            }
            return .object(members)
        }
        var result = self
        for (index, object) in objects.enumerated() where !names.isEmpty {
            guard let pod = object.member(at: "spec.template.spec") else { continue }
            result.objects[index]["spec"]?["template"]?["spec"] = renamed(pod)
        }
        return result
    }
}
