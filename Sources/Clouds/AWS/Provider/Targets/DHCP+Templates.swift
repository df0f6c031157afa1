// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension DHCPOptions: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let body: [String: HCL] = [
            "domain_name": .text(Self.domain(in: region)), "domain_name_servers": HCL.text(Self.nameServer).listed,
            "tags": .map(tags.values),
        ]
        return [TF("aws_vpc_dhcp_options", name, body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "DomainName": .string(Self.domain(in: region)), "DomainNameServers": [.string(Self.nameServer)],
            "Tags": tags.list(),
        ]
        return [CF("EC2::DHCPOptions", name, properties)]
    }
}

extension DHCPAssociation: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let body: [String: HCL] = [
            "dhcp_options_id": TF.reference("aws_vpc_dhcp_options", name), "vpc_id": TF.reference("aws_vpc", name),
        ]
        return [TF("aws_vpc_dhcp_options_association", name, body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "DhcpOptionsId": CF.reference("EC2::DHCPOptions", name), "VpcId": CF.reference("EC2::VPC", name),
        ]
        return [CF("EC2::VPCDHCPOptionsAssociation", name, properties)]
    }
}
