// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
package import Core
import KubeAPI

/// An object of an add-on whose controller replaces its pods when their template changes.
package struct Workload {
    private static let markName = Addon.markAnnotation
    private static let kinds: Set<String> = ["DaemonSet", "Deployment", "StatefulSet"]

    let reference: ObjectReference
    private let object: JSONValue

    /// Returns `nil` for any other object.
    init?(_ object: JSONValue) {
        guard let reference = try? ObjectReference(object), reference.apiVersion == "apps/v1",
            Self.kinds.contains(reference.kind)
        else { return nil }
        self.reference = reference
        self.object = object
    }

    /// The digest of its ConfigMaps at their last change; `nil` if they have never changed.
    var mark: String? { object.member(at: "spec.template.metadata.annotations")?[Self.markName]?.string }

    /// The ConfigMaps that its pods mount or take variables from, in the order of their names.
    var configMaps: [ObjectReference] {
        Set(Self.configMapNames(in: object.member(at: "spec.template.spec") ?? JSONValue.null)).sorted().map {
            ObjectReference(apiVersion: "v1", kind: "ConfigMap", namespace: reference.namespace, name: $0)
        }
    }

    /// The object with another mark, or without one.
    func marked(_ mark: String?) -> JSONValue {
        guard mark != self.mark else { return object }
        var result = object
        result["spec"]?["template"] = template(marked: mark)
        return result
    }

    /// The same workload among the objects of another generation.
    func counterpart(among objects: [JSONValue]) -> Workload? {
        objects.compactMap { Workload($0) }.first { $0.reference.identity == reference.identity }
    }

    /// A line for each workload whose pods differ between two generations of an add-on.
    package static func restarts(from old: [JSONValue], to new: [JSONValue]) -> [String] {
        new.compactMap { object -> String? in
            guard let workload = Workload(object), let earlier = workload.counterpart(among: old),
                earlier.template(marked: earlier.mark) != workload.template(marked: workload.mark)
            else { return nil }
            let waits = object.member(at: "spec.updateStrategy.type")?.string == "OnDelete"
            let fate = waits ? "change only when you delete them, since its strategy is OnDelete" : "restart"
            return "the pods of \(workload.reference) \(fate)"
        }
    }

    /// Empty annotations are left out, since the API server does not tell them from none.
    private func template(marked mark: String?) -> JSONValue {
        var template: [String: JSONValue] = object.member(at: "spec.template")?.object ?? [:]
        var metadata: [String: JSONValue] = template["metadata"]?.object ?? [:]
        var annotations: [String: JSONValue] = metadata.removeValue(forKey: "annotations")?.object ?? [:]
        annotations[Self.markName] = mark.map(JSONValue.string)
        if !annotations.isEmpty { metadata["annotations"] = JSONValue.object(annotations) }
        template["metadata"] = JSONValue.object(metadata)
        return .object(template)
    }

    private static func configMapNames(in value: JSONValue) -> [String] {
        var names: [String] = []
        for element in value.array ?? [] { names += configMapNames(in: element) }
        for (key, member) in value.object ?? [:] {
            if Addon.configMapSources.contains(key), let name = member["name"]?.string { names.append(name) }
            names += configMapNames(in: member)
        }
        return names
    }
}
