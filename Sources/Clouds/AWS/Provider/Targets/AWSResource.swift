// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import Core

extension CloudTarget {
    /// The template for some resources; `nil` if there is none to write.
    func files(for resources: [any AWSResource], of model: AWSModel, in account: AWSAccount) throws -> TemplateFiles? {
        let (region, mark) = (account.client.region, TemplateFiles.mark(of: account.names.cluster))
        switch self {
        case .direct: return nil
        case .terraform(let directory):
            let outputs = TerraformOutputs(of: model, among: resources)
            var module = TerraformModule(awsIn: region, for: model.spec)
            (module.resources, module.outputs) = (
                resources.flatMap { $0.terraform(in: region) } + outputs.sources, outputs.values
            )
            if model.cluster.cluster.hasKopsConventions {
                KopsTerraformNames(of: model, among: resources).apply(to: &module)
            }
            return try module.files(in: directory, mark: mark)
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

extension TerraformModule {
    /// An empty module for AWS.
    init(awsIn region: String, for spec: ClusterSpec) {
        let arguments = spec.terraformProviderArguments.merging(["region": region]) { $1 }
        self.init(provider: "aws", source: "hashicorp/aws", version: ">= 5.0.0", arguments: arguments)
    }
}
