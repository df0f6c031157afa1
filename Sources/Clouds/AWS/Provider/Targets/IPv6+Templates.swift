// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension IPv6Block: AWSResource {
    /// What has to exist before a VPC has IPv6; nothing if there is no block.
    static func logicalIDs(of name: String?) -> [String] {
        name.map { [CF.logicalID("EC2::VPCCidrBlock", $0)] } ?? []
    }

    /// In Terraform, it is an argument of the VPC.
    func terraform(in region: String) -> [TerraformResource] { [] }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = ["VpcId": CF.reference("EC2::VPC", name), "AmazonProvidedIpv6CidrBlock": true]
        return [CF("EC2::VPCCidrBlock", name, properties)]
    }
}

extension IPv6Slice {
    func terraform(inVPC name: String) -> HCL {
        .call("cidrsubnet", [TF.reference("aws_vpc", name, "ipv6_cidr_block"), 8, .number(Int(number))])
    }

    func cloudFormation(inVPC name: String) -> JSONValue {
        let block: JSONValue = ["Fn::Select": [0, CF.attribute("EC2::VPC", name, "Ipv6CidrBlocks")]]
        let slices: JSONValue = ["Fn::Cidr": [block, 256, 64]]
        return ["Fn::Select": [.int(Int(number)), slices]]
    }
}

extension EgressOnlyGateway: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        [TF(Self.terraformType, name, ["vpc_id": TF.reference("aws_vpc", vpc), "tags": .map(tags.values)])]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = ["VpcId": CF.reference("EC2::VPC", vpc), "Tags": tags.list()]
        return [CF(Self.cloudFormationType, name, after: IPv6Block.logicalIDs(of: vpc), properties)]
    }
}

extension IPv6Route: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        var route: [String: HCL] = [
            "route_table_id": TF.reference("aws_route_table", name),
            "destination_ipv6_cidr_block": .text(Self.everywhere),
        ]
        switch exit {
        case .internet(let gateway): route["gateway_id"] = gateway.terraform
        case .egressOnly(let gateway): route["egress_only_gateway_id"] = gateway.terraform
        }
        return [TF("aws_route", "route-ipv6-\(name)", route)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        var route: JSONValue = [
            "RouteTableId": CF.reference("EC2::RouteTable", name), "DestinationIpv6CidrBlock": .string(Self.everywhere),
        ]
        var earlier: [String] = []
        switch exit {
        case .internet(let gateway):
            route["GatewayId"] = gateway.cloudFormation
            // The VPC, its block and its gateway have one name.
            if case .own(let vpc) = gateway { earlier = CF.attachment(of: vpc) + IPv6Block.logicalIDs(of: vpc) }
        case .egressOnly(let gateway): route["EgressOnlyInternetGatewayId"] = gateway.cloudFormation
        }
        return [CF("EC2::Route", "ipv6\(name)", after: earlier, route)]
    }
}
