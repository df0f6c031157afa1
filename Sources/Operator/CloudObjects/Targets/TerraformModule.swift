// SPDX-License-Identifier: Apache-2.0
import Core

/// A cluster's resources for Terraform, with the provider that they need.
package struct TerraformModule {
    package var resources: [TerraformResource] = []
    /// The `locals` and `output`s, on which people build their other modules.
    package var outputs: [String: HCL] = [:]
    private let requirements: [String]
    private let provider: [String]
    /// Scripts for kops cut the file by the order of its blocks.
    private var hasKopsOrder = false

    package init(provider: String, source: String, version: String, arguments: [String: String]) {
        let required = HCL.block([provider: .map(["source": source, "version": version])])
        requirements = HCL.lines("terraform", ["required_providers": required])
        self.provider = HCL.lines("provider \"\(provider)\"", arguments.mapValues(HCL.text))
    }

    /// Names the resources as kops does, given its names by type and by ours where more than punctuation differs.
    package mutating func renameAsInKops(_ names: [String: [String: String]]) {
        hasKopsOrder = true
        let renamed = resources.map { TerraformResource.kopsIdentifier(names[$0.type]?[$0.label] ?? $0.label) }
        var replacements: [(old: String, new: String)] = []
        for (resource, name) in zip(resources, renamed) where name != resource.name {
            // An address is followed by an attribute, or ends the list of `depends_on`.
            for end in [".", "]"] {
                replacements.append(("\(resource.type).\(resource.name)\(end)", "\(resource.type).\(name)\(end)"))
            }
        }
        resources = zip(resources, renamed).map { resource, name in
            resource.renamed(name) { Self.replacing(replacements, in: $0) }
        }
        outputs = outputs.mapValues { Self.replacing(replacements, in: $0) }
    }

    private static func replacing(_ replacements: [(old: String, new: String)], in value: HCL) -> HCL {
        switch value {
        case .expression(let text) where text.hasPrefix("\""): return value
        case .expression(let text): return .expression(replacements.reduce(text) { $0.replacing($1.old, with: $1.new) })
        case .object(let members): return .object(members.mapValues { replacing(replacements, in: $0) })
        case .blocks(let bodies):
            return .blocks(bodies.map { body in body.mapValues { replacing(replacements, in: $0) } })
        }
    }

    /// The text of the main file, with the resources sorted.
    package func text(mark: String) throws -> String {
        let blocks = try resources.keyed { ("\($0.mode) \"\($0.type)\" \"\($0.name)\"", $0.body) }
        var values: [[String]] = outputs.isEmpty ? [] : [HCL.lines("locals", outputs)]
        values += outputs.keys.sorted().map { HCL.lines("output \"\($0)\"", ["value": .expression("local.\($0)")]) }
        let objects: [[String]] = blocks.sorted { $0.key < $1.key }.map { HCL.lines($0.key, $0.value) }
        let parts: [[[String]]] =
            hasKopsOrder
            ? [values, [provider], objects, [requirements]] : [[requirements, provider], values, objects]
        let paragraphs: [[String]] = [["# \(mark) do not edit."]] + parts.flatMap(\.self)
        return paragraphs.map { $0.joined(separator: "\n") + "\n" }.joined(separator: "\n")
    }

    package func files(in directory: String, mark: String) throws -> TemplateFiles {
        let main = "kubernetes.tf"
        let files = try resources.reduce(into: [main: Array(text(mark: mark).utf8)]) { $0.merge($1.files) { $1 } }
        return TemplateFiles(directory: directory, main: main, mark: mark, files: files)
    }
}

extension Array {
    /// The elements by their names in a template, which has fewer characters to tell them apart.
    package func keyed<Value>(_ entry: (Element) -> (String, Value)) throws -> [String: Value] {
        try reduce(into: [:]) { all, element in
            let (name, value) = entry(element)
            guard all.updateValue(value, forKey: name) != nil else { return }
            throw Failure(
                .permanent,
                code: "template-name-taken",
                "two resources would have the name \(name) in the template",
                hint: "rename one of the instance groups whose names differ only in punctuation"
            )
        }
    }
}
