// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
import Glibc
import ObjectStores

/// Finds things in vCenter's inventory as govc does: by a whole path, by one below their usual folder, or by a pattern for
/// the end of their path.
struct InventoryFinder {
    let client: VSphereClient
    /// Where patterns are looked for.
    let root: ManagedObject

    /// All objects of a type below the root.
    func view(of type: String) async throws -> ManagedObject {
        let arguments = [Element("container", root), Element("type", type), Element("recursive", "true")]
        let answer = try await client.call("CreateContainerView", on: client.service("viewManager"), arguments)
        guard let view = ManagedObject(answer) else { throw Failure.cloudUnavailable("vCenter has made no view") }
        return view
    }

    /// The one object that a field of the spec names; the first type has to include the others.
    func require(_ types: [String], _ stated: String, in folder: String, field: String) async throws -> ManagedObject {
        let found = try await all(types, stated, in: folder)
        guard found.count == 1 else {
            let path = Self.path(of: stated, in: folder)
            throw Failure.cloudRefused(
                "spec.\(field): "
                    + (found.isEmpty ? "there is no \(types[0]) \(path)" : "\(stated) matches \(found.count) objects"),
                hint: "use a path that govc find shows"
            )
        }
        return found[0]
    }

    func all(_ types: [String], _ stated: String, in folder: String) async throws -> [ManagedObject] {
        let path = Self.path(of: stated, in: folder)
        // The name of a cluster of hosts stands for its own pool.
        for path in types == ["ResourcePool"] ? [path, "\(path)/Resources"] : [path] {
            let answer = try await client.call(
                "FindByInventoryPath",
                on: client.service("searchIndex"),
                [Element("inventoryPath", path)]
            )
            if let found = ManagedObject(answer), types.contains(found.type) { return [found] }
        }
        guard !stated.hasPrefix("/") || stated.contains("*") else { return [] }
        let patterns = stated.split(separator: "/").map(String.init).filter { $0 != "." }
        var found: [ManagedObject] = []
        for (object, values) in try await client.properties(
            ["name", "parent"],
            of: [view(of: types[0])],
            viewing: types[0]
        ) {
            if try await matches(values, patterns[...]) { found.append(object) }
        }
        return found
    }

    static func path(of stated: String, in folder: String) -> String {
        stated.hasPrefix("/") ? stated : stated.isEmpty ? folder : "\(folder)/\(stated)"
    }

    private func matches(_ values: [String: XMLElement], _ patterns: ArraySlice<String>) async throws -> Bool {
        guard let last = patterns.last, fnmatch(last, values["name"]?.text ?? "", 0) == 0 else { return false }
        guard patterns.count > 1 else { return true }
        let parent = try await client.properties(
            ["name", "parent"],
            of: [ManagedObject(values["parent"])].compactMap(\.self)
        )
        return try await matches(parent.first?.values ?? [:], patterns.dropLast())
    }
}
