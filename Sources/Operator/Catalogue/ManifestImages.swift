// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core

/// The images that Kubernetes objects name: those of containers, of flags such as `--solver-image=`, and of pods in ConfigMaps.
package enum ManifestImages {
    package static func all(in objects: [JSONValue]) -> Set<String> {
        var found: Set<String> = []
        _ = mapping(.array(objects)) { found.insert($0).memberAfterInsert }
        return found
    }

    /// The objects with the names under which a cluster pulls their images.
    package static func rewriting(_ objects: [JSONValue], by rewrite: ImageRewrite?) -> [JSONValue] {
        rewrite.map { rewrite in objects.map { mapping($0, rewrite.applied) } } ?? objects
    }

    private static func mapping(_ value: JSONValue, _ change: (String) -> String) -> JSONValue {
        if let elements = value.array { return .array(elements.map { mapping($0, change) }) }
        if let text = value.string, text.contains("\nkind: Pod\n") {
            return .string(
                text.replacing(#/(\bimage: *["']?)([\w./:@-]+)(["']? *\n)/#) { "\($0.1)\(change(String($0.2)))\($0.3)" }
            )
        }
        guard var members = value.object, value["kind"] != "CustomResourceDefinition" else { return value }
        for (name, member) in members {
            let containers = ["containers", "initContainers"].contains(name) ? member.array : nil
            members[name] = containers.map { .array($0.map { container($0, change) }) } ?? mapping(member, change)
        }
        return .object(members)
    }

    private static func container(_ value: JSONValue, _ change: (String) -> String) -> JSONValue {
        var container = value
        if let image = value["image"]?.string { container["image"] = .string(change(image)) }
        guard let arguments = value["args"]?.array else { return container }
        container["args"] = .array(
            arguments.map { argument in
                let halves = (argument.string ?? "").split(separator: "=", maxSplits: 1)
                guard halves.count == 2, halves[0].hasSuffix("-image"), halves[1].contains("/") else { return argument }
                return .string("\(halves[0])=\(change(String(halves[1])))")
            }
        )
        return container
    }
}
