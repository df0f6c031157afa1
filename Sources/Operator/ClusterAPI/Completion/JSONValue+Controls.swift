// SPDX-License-Identifier: Apache-2.0
import Core

extension JSONValue {
    /// The fields that hold a file or a document, and so may hold anything.
    private static let contents: Set = [
        "additionalPolicies", "annotations", "configOverride", "content", "inlinePolicy", "manifest", "patch",
        "publicKey", "values", "command", "environment", "externalCoreFile", "tasks", "webhookTemplate",
        "additionalTrustBundle",
    ]

    /// A problem for each name and text of a document with a control character, which could end a line of a unit.
    func controlCharacters(at path: SpecPath = SpecPath()) -> [SpecProblem] {
        let allowsTabs = path.parts.contains(.key("sysctlParameters"))
        // The keys of a map are the user's own, and so say nothing about their values.
        let isMap =
            path.parts.last.map {
                ["cloudLabels", "labels", "nodeLabels", "featureGates", "extraArgs"].map(SpecPath.Part.key).contains($0)
            } == true
        func problems(in text: String, at path: SpecPath) -> [SpecProblem] {
            guard
                let scalar = text.unicodeScalars.first(where: {
                    $0.properties.generalCategory == .control && !(allowsTabs && $0 == "\t")
                })
            else {
                return []
            }
            let digits = String(scalar.value, radix: 16, uppercase: true)
            let name = "U+" + String(repeating: "0", count: 4 - digits.count) + digits
            return [
                SpecProblem(
                    path,
                    "has the control character \(name)",
                    remedy: "write it on one line, without that character"
                )
            ]
        }
        switch self {
        case .string(let text): return problems(in: text, at: path)
        case .array(let elements): return elements.enumerated().flatMap { $1.controlCharacters(at: path.index($0)) }
        case .object(let members):
            return members.sorted { $0.key < $1.key }.flatMap { name, member in
                problems(in: name, at: path)
                    + (!isMap && Self.contents.contains(name) ? [] : member.controlCharacters(at: path.key(name)))
            }
        default: return []
        }
    }
}
