// SPDX-License-Identifier: Apache-2.0

package import Core

/// Who has written the fields of an object, according to its `metadata.managedFields`.
///
/// - Source: "Server-Side Apply" in Kubernetes' documentation.
package struct FieldOwners {
    /// The name under which add-ons are applied.
    package static let manager = "kopslite"

    /// An object with this annotation is never pruned.
    package static let sharedAnnotation = Adoption.annotation

    /// How the names of people's tools and of other installers begin; every other manager is taken for a controller.
    private static let tools = [
        "kubectl", "k9s", "curl", "dashboard", "mozilla", "node-fetch", "python", "openapi-generator", "unknown",
        "before-first-apply", "helm", "kops", "kubeadm",
    ]

    private let live: JSONValue
    private let entries: [(manager: String, fields: JSONValue)]
    /// The fields that add-ons have applied; `nil` if there are none.
    let applied: JSONValue?

    package init(of live: JSONValue) {
        self.live = live
        let all = live["metadata"]?["managedFields"]?.array ?? []
        entries = all.map { ($0["manager"]?.string ?? "", $0["fieldsV1"] ?? [:]) }
        applied = all.first { $0["manager"]?.string == Self.manager && $0["operation"] == "Apply" }?["fieldsV1"]
    }

    /// Whether an add-on has applied the object, or it has no fields but those of Kubernetes itself.
    var isApplied: Bool {
        applied != nil || entries.allSatisfy { ["kube-apiserver", "kube-controller-manager"].contains($0.manager) }
    }

    /// Whether a person or another installer has created the object, and so may still need it.
    var isShared: Bool {
        live["metadata"]?["annotations"]?[Adoption.annotation]?.string != nil
            || (live["metadata"]?["managedFields"]?.array ?? []).contains { entry in
                ["kubectl-client-side-apply", "kubectl-create", "helm", "kubeadm"].contains(entry["manager"]?.string)
                    && entry["time"] == live["metadata"]?["creationTimestamp"]
            }
    }

    /// A manifest without the fields to which a controller has given another value, and a line about each of those.
    ///
    /// An object that has never been applied is taken over whole.
    package func yielding(_ object: JSONValue) -> (object: JSONValue, fields: [String]) {
        guard isApplied else { return (object, []) }
        var (object, fields) = (object, [String]())
        for (manager, owned) in entries where !Self.tools.contains(where: manager.lowercased().hasPrefix) {
            object = Self.removing(owned, from: object, live: live, at: "") {
                fields.append("\($0) is left to \(manager)")
            }
        }
        return (object, fields.sorted())
    }

    private static func removing(
        _ owned: JSONValue,
        from value: JSONValue,
        live: JSONValue,
        at path: String,
        _ note: (String) -> Void
    ) -> JSONValue {
        var value = value
        for (key, inner) in owned.object ?? [:] {
            let name = String(key.dropFirst(2))
            if key.hasPrefix("f:"), let wanted = value[name], let found = live[name], wanted != found {
                let place = path.isEmpty ? name : "\(path).\(name)"
                if inner == [:] {
                    value[name] = nil
                    note(place)
                } else {
                    value[name] = removing(inner, from: wanted, live: found, at: place, note)
                }
            } else if key.hasPrefix("k:"), var elements = value.array,
                let keys = (try? JSONValue(parsing: Array(name.utf8)))?.object,
                let index = elements.firstIndex(where: { has(keys, $0) }),
                let found = live.array?.first(where: { has(keys, $0) })
            {
                let place = "\(path)[\(elements[index]["name"]?.string ?? "\(index)")]"
                elements[index] = removing(inner, from: elements[index], live: found, at: place, note)
                value = .array(elements)
            }
        }
        return value
    }

    /// A manifest may leave the protocol of a port to its default.
    private static func has(_ keys: [String: JSONValue], _ element: JSONValue) -> Bool {
        keys.allSatisfy { name, value in
            guard let stated = element[name] else { return name == "protocol" && value == "TCP" }
            return stated == value
        }
    }
}
