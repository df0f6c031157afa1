// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension CIDRBlock: AWSResource {
    static let terraformType = "aws_vpc_ipv4_cidr_block_association"

    /// As in kops.
    static func terraformName(of network: String) -> String { "cidr-" + network.replacing("/", with: "--") }

    /// What has to exist before a subnet in a network; nothing for the VPC's first one.
    static func logicalIDs(of network: String?) -> [String] {
        network.map { [CF.logicalID("EC2::VPCCidrBlock", cloudFormationName(of: $0))] } ?? []
    }

    /// Without its dots, one network could be taken for another.
    private static func cloudFormationName(of network: String) -> String {
        String(network.map { $0.isNumber ? $0 : "x" })
    }

    func terraform(in region: String) -> [TerraformResource] {
        let body: [String: HCL] = ["vpc_id": TF.reference("aws_vpc", vpc), "cidr_block": .text(name)]
        return [TF(Self.terraformType, Self.terraformName(of: name), body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = ["VpcId": CF.reference("EC2::VPC", vpc), "CidrBlock": .string(name)]
        return [CF("EC2::VPCCidrBlock", Self.cloudFormationName(of: name), properties)]
    }
}
