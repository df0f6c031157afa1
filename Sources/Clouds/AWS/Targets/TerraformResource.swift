// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

/// A resource of Terraform's provider for AWS.
struct TerraformResource {
    static let file = "kubernetes.tf"

    let type: String
    let name: String
    /// `resource`, or `data` for what is only read.
    private let mode: String
    private var body: [String: HCL]
    private var files: [String: [UInt8]] = [:]

    init(_ type: String, _ name: String, _ body: [String: HCL], mode: String = "resource") {
        self.mode = mode
        self.type = type
        self.name = Self.identifier(name)
        self.body = body
    }

    /// An attribute of another resource.
    static func reference(_ type: String, _ name: String, _ attribute: String = "id") -> HCL {
        .expression("\(type).\(identifier(name)).\(attribute)")
    }

    /// The resource with an argument that a function reads from a file beside the template.
    func reading(_ argument: String, from bytes: [UInt8], with function: String = "file") -> Self {
        var resource = self
        let path = "data/\(type)_\(name)_\(argument)"
        resource.files[path] = bytes
        resource.body[argument] = .expression("\(function)(\"${path.module}/\(path)\")")
        return resource
    }

    /// The resource, created after another that none of its arguments refers to, if there is one.
    func after(_ type: String, _ name: String?) -> Self {
        var resource = self
        resource.body["depends_on"] = name.map { .expression("[\(type).\(Self.identifier($0))]") }
        return resource
    }

    /// A module with these resources, sorted, by path.
    static func files(
        of resources: [Self],
        in region: String,
        for spec: ClusterSpec,
        mark: String,
        outputs: TerraformOutputs = TerraformOutputs()
    ) throws -> [String: [UInt8]] {
        var arguments = spec.terraformProviderArguments.mapValues { HCL.text($0) }
        arguments["region"] = HCL.text(region)
        let provider = HCL.map(["source": "hashicorp/aws", "version": ">= 5.0.0"])
        let blocks = try (resources + outputs.sources).keyed { ("\($0.mode) \"\($0.type)\" \"\($0.name)\"", $0.body) }
        let paragraphs =
            [
                ["# \(mark) do not edit."], HCL.lines("terraform", ["required_providers": .block(["aws": provider])]),
                HCL.lines("provider \"aws\"", arguments),
            ] + outputs.paragraphs + blocks.sorted { $0.key < $1.key }.map { HCL.lines($0.key, $0.value) }
        let text = paragraphs.map { $0.joined(separator: "\n") + "\n" }.joined(separator: "\n")
        return resources.reduce(into: [file: Array(text.utf8)]) { $0.merge($1.files) { $1 } }
    }

    /// As in kops; a name cannot start with a digit.
    private static func identifier(_ name: String) -> String {
        (name.first?.isNumber == true ? "prefix_" : "") + String(name.map { $0.isLetter || $0.isNumber ? $0 : "-" })
    }
}
