// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

extension OIDCProvider: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let body: [String: HCL] = [
            "url": .text(url), "client_id_list": .list(audiences.sorted().map(HCL.text)), "tags": .map(tags.values),
        ]
        return [TerraformResource("aws_iam_openid_connect_provider", templateName, body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = ["Url": .string(url), "ClientIdList": audienceList, "Tags": tags.list()]
        return [CloudFormationResource("IAM::OIDCProvider", templateName, properties)]
    }

    /// Differs by issuer, since a former one stays beside the current one for a while.
    private var templateName: String { "issuer-\(name.utf8.sha256.prefix(8))" }
}
