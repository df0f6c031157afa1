// SPDX-License-Identifier: Apache-2.0
import CloudClients
import ClusterAPI
import Core

/// Who creates a cluster's resources on AWS.
package enum AWSTarget: Sendable {
    /// This program.
    case direct
    /// Terraform, from files in a directory.
    case terraform(directory: String)
    /// CloudFormation, from a template in a directory.
    case cloudFormation(directory: String)

    /// As in `--target`.
    package var name: String {
        switch self {
        case .direct: "direct"
        case .terraform: "terraform"
        case .cloudFormation: "cloudformation"
        }
    }

    /// The template for some resources; `nil` if there is none to write.
    func files(for resources: [any AWSResource], of model: AWSModel, in account: AWSAccount) throws -> TemplateFiles? {
        let (region, mark) = (account.client.region, "Written by kopslite for the cluster \(account.names.cluster);")
        switch self {
        case .direct: return nil
        case .terraform(let directory):
            let files = try TerraformResource.files(
                of: resources.flatMap { $0.terraform(in: region) },
                in: region,
                for: model.spec,
                mark: mark,
                outputs: TerraformOutputs(of: model, among: resources)
            )
            return TemplateFiles(directory: directory, main: TerraformResource.file, mark: mark, files: files)
        case .cloudFormation(let directory):
            let members = try resources.flatMap { $0.cloudFormation(in: region) }.keyed { ($0.name, $0.document) }
            if let text = JSONValue.object(members).texts.filter({ $0.contains("{{resolve:") }).min() {
                throw Failure(
                    .permanent,
                    code: "target-lacks",
                    "CloudFormation would resolve \"\(text.prefix(80))\" as a dynamic reference",
                    hint: "remove {{resolve: from the spec, or use another target"
                )
            }
            let template: JSONValue = [
                "AWSTemplateFormatVersion": "2010-09-09", "Description": "\(mark) do not edit.",
                "Resources": .object(members),
                // The spec names the zone.
                "Metadata": ["cfn-lint": ["config": ["ignore_checks": ["W3010"]]]],
            ]
            let name = "kubernetes.json"
            return TemplateFiles(directory: directory, main: name, mark: mark, files: [name: try template.encoded()])
        }
    }
}

/// An object that a template can create.
protocol AWSResource: AWSObject {
    func terraform(in region: String) -> [TerraformResource]
    func cloudFormation(in region: String) -> [CloudFormationResource]
}

extension Array {
    /// The elements by their names in a template, which has fewer characters to tell them apart.
    func keyed<Value>(_ entry: (Element) -> (String, Value)) throws -> [String: Value] {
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
