// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials
import NodeAPI

/// A file for machines.
package struct FileAssetSpec: Sendable, Equatable {
    /// The asset's name; also the file name, unless a path is set.
    package var name: String = ""
    package var path: String?
    /// The roles that receive the file; empty for all.
    package var roles: [SpecRole] = []
    /// The text, or the bytes in Base64.
    package var content: String = ""
    package var isBase64: Bool?
    /// The file's mode in octal digits.
    package var mode: String?

    package init() {}

    /// The file's path, with the default applied.
    ///
    /// - Source: kops `nodeup/pkg/model/file_assets.go`.
    package var place: String { path ?? "/srv/kubernetes/assets/\(name)" }

    /// The file's bytes; `nil` if the content is not valid Base64.
    package var bytes: Data? { isBase64 == true ? Data(base64Encoded: content) : Data(content.utf8) }

    /// The file's permissions; `nil` if the mode is not a valid octal number.
    package var permissions: UInt16? { UInt16(mode ?? "0440", radix: 8).flatMap { $0 <= 0o7777 ? $0 : nil } }

    func problems(at path: SpecPath) -> [SpecProblem] {
        var problems: [SpecProblem] = []
        if !place.hasPrefix("/") || place.hasSuffix("/") || place.contains("/../") {
            problems.append(SpecProblem(path.key("path"), value: place, isNot: "the absolute path of a file"))
        }
        if roles == [.bastion] {
            problems.append(
                SpecProblem(path.key("roles"), "a bastion is not a node", remedy: "use its additionalUserData")
            )
        }
        if bytes == nil { problems.append(SpecProblem(path.key("content"), "is not valid Base64")) }
        if permissions == nil {
            problems.append(
                SpecProblem(
                    path.key("mode"),
                    value: mode ?? "",
                    isNot: "a file mode",
                    remedy: "use \"0440\""
                )
            )
        }
        return problems
    }
}

extension FileAssetSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.required("content", &content)
        fields.field("isBase64", &isBase64)
        fields.field("mode", &mode)
        fields.required("name", &name)
        fields.field("path", &path)
        fields.field("roles", &roles)
    }
}
