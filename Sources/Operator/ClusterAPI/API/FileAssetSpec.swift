// SPDX-License-Identifier: Apache-2.0
public import FoundationEssentials
import NodeAPI

/// A file for machines.
public struct FileAssetSpec: Sendable, Equatable {
    /// The asset's name; also the file name, unless a path is set.
    public var name: String = ""
    /// The file's path on the machine.
    public var path: String?
    /// The roles that receive the file; empty for all.
    public var roles: [SpecRole] = []
    /// The text, or the bytes in Base64.
    public var content: String = ""
    /// Whether the content is in Base64.
    public var isBase64: Bool?
    /// The file's mode in octal digits.
    public var mode: String?

    /// Creates a file without any field set.
    public init() {}

    /// The file's path, with the default applied.
    ///
    /// - Source: kops `nodeup/pkg/model/file_assets.go`.
    public var place: String { path ?? "/srv/kubernetes/assets/\(name)" }

    /// The file's bytes; `nil` if the content is not valid Base64.
    public var bytes: Data? { isBase64 == true ? Data(base64Encoded: content) : Data(content.utf8) }

    /// The file's permissions; `nil` if the mode is not a valid octal number.
    public var permissions: UInt16? { UInt16(mode ?? "0440", radix: 8).flatMap { $0 <= 0o7777 ? $0 : nil } }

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
