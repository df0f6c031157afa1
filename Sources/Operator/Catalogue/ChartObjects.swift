// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
package import Core
import KubeAPI

/// Does to a rendered chart what `helm install` does, and finds what an add-on cannot do.
package enum ChartObjects {
    /// The objects among some documents, each in its namespace, given the CustomResourceDefinitions of other add-ons.
    package static func objects(
        in documents: [JSONValue],
        namespace: String,
        definitions: [JSONValue]
    ) -> [JSONValue] {
        let objects = items(of: documents)
        var clusterWide: Set<String> = []
        for object in objects + definitions where object["kind"] == "CustomResourceDefinition" {
            guard let spec = object["spec"], spec["scope"] == "Cluster" else { continue }
            clusterWide.insert("\(spec["group"]?.string ?? "") \(spec["names"]?["kind"]?.string ?? "")")
        }
        return objects.map { original -> JSONValue in
            var object = original
            let stated = original["metadata"]?["namespace"]?.scalarText ?? ""
            // The API server ignores the namespace of a kind that has none.
            object["metadata"]?["namespace"] = .string(stated.isEmpty ? namespace : stated)
            guard let reference = try? ObjectReference(object) else { return object }
            if reference.isClusterWide || clusterWide.contains("\(reference.group) \(reference.kind)") {
                object["metadata"]?["namespace"] = .none
            }
            if annotation("helm.sh/resource-policy", of: object) == "keep" {
                object["metadata"]?["annotations"]?[FieldOwners.sharedAnnotation] = .string("true")
            }
            return object
        }
    }

    /// A line for each reason why two renderings of a chart cannot be published; none has a value of theirs.
    package static func objections(to first: [JSONValue], _ second: [JSONValue], of name: String) -> [String] {
        let hooks = first.filter { annotation("helm.sh/hook", of: $0) != nil }
        let secrets = first.filter { object in
            object["kind"] == "Secret" && object["apiVersion"] == "v1"
                && ["data", "stringData"].contains { object[$0]?.object?.isEmpty == false }
        }
        var unstable = first.filter { !second.contains($0) }
        if unstable.isEmpty { unstable = second.filter { !first.contains($0) } }
        var lines: [String] = []
        if !hooks.isEmpty {
            lines.append(
                "the chart of \(name) has hooks, which are never run: \(list(hooks)); if it works without them,"
                    + " give it skipHooks: true in spec.addons, and otherwise install it with helm"
            )
        }
        if !secrets.isEmpty {
            lines.append(
                "the chart of \(name) has a Secret with data, which would be readable in the state store and in plans:"
                    + " \(list(secrets)); give it values with which it uses an existing Secret, or remove the data with a"
                    + " patch in spec.addonOverrides and name sealed secrets in the annotation \(SecretSource.sealedAnnotation)"
            )
        }
        if !unstable.isEmpty {
            lines.append(
                "the chart of \(name) renders differently each time: \(list(unstable)); give it values with which it"
                    + " makes up no keys, passwords or times, or replace those with a patch in spec.addonOverrides"
            )
        }
        return lines
    }

    private static func items(of documents: [JSONValue]) -> [JSONValue] {
        documents.flatMap { document -> [JSONValue] in
            if document == .null || document.object?.isEmpty == true { return [] }
            // A custom kind may end in that word too.
            let hasItems = document["kind"]?.string?.hasSuffix("List") == true && document.object?["items"] != .none
            return hasItems || document["kind"] == "List" ? items(of: document["items"]?.array ?? []) : [document]
        }
    }

    private static func annotation(_ name: String, of object: JSONValue) -> String? {
        object["metadata"]?["annotations"]?[name]?.string
    }

    private static func list(_ objects: [JSONValue]) -> String {
        objects.compactMap { try? ObjectReference($0).description }.joined(separator: ", ")
    }
}
