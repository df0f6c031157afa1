// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// Something for cloud-init to do on a new machine, besides starting nodeup.
package struct UserDataPart: Sendable, Equatable {
    /// The file name; scripts run in the order of their names.
    package var name = ""
    /// The MIME type, such as `text/cloud-config`.
    package var type = ""
    /// Any text.
    package var content = ""

    package init() {}

    package static func nodeup(_ script: String) -> Self {
        var part = Self()
        (part.name, part.type, part.content) = ("nodeup.sh", "text/x-shellscript", script)
        return part
    }

    /// - Source: kops `pkg/apis/kops/validation/instancegroup.go`, without upstart's, which cloud-init has dropped.
    private static let types = [
        "cloud-boothook", "cloud-config", "cloud-config-archive", "part-handler", "x-include-once-url", "x-include-url",
        "x-shellscript",
    ].map { "text/" + $0 }

    func problems(after earlier: ArraySlice<Self>, at path: SpecPath) -> [SpecProblem] {
        var problems: [SpecProblem] = []
        let isPlain = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
        if !isPlain || name.first ?? "." == "." || (earlier + [.nodeup("")]).contains(where: { $0.name == name }) {
            let remedy = "use a name of letters, digits, dots and dashes that no other part has"
            problems.append(SpecProblem(path.key("name"), "\"\(name)\" cannot name this part", remedy: remedy))
        }
        if !Self.types.contains(type) {
            let remedy = "use one of \(Self.types.joined(separator: ", "))"
            problems.append(SpecProblem(path.key("type"), "cloud-init does not know \"\(type)\"", remedy: remedy))
        }
        if type == "text/x-shellscript", content.utf8.prefix(while: { $0 != 0x0A }).last == 0x0D {
            let message = "has the line ends of Windows, which cloud-init would change"
            problems.append(SpecProblem(path.key("content"), message, remedy: "end its lines with a line feed alone"))
        }
        return problems
    }
}

extension UserDataPart: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.required("content", &content)
        fields.required("name", &name)
        fields.required("type", &type)
    }
}
