// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension VPC: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        [TF("aws_vpc", name, ["cidr_block": .text(cidr), "tags": .map(tags.values)])]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        [CF("EC2::VPC", name, ["CidrBlock": .string(cidr), "Tags": tags.list()])]
    }
}

extension Subnet: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let body: [String: HCL] = [
            "vpc_id": TF.reference("aws_vpc", vpc), "availability_zone": .text(zone), "cidr_block": .text(cidr),
            "tags": .map(tags.values),
        ]
        return [TF("aws_subnet", name, body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "VpcId": CF.reference("EC2::VPC", vpc), "AvailabilityZone": .string(zone), "CidrBlock": .string(cidr),
            "Tags": tags.list(),
        ]
        return [CF("EC2::Subnet", name, properties)]
    }
}

extension InternetGateway: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        [TF("aws_internet_gateway", name, ["vpc_id": TF.reference("aws_vpc", vpc ?? name), "tags": .map(tags.values)])]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let attachment: JSONValue = [
            "VpcId": CF.reference("EC2::VPC", vpc ?? name),
            "InternetGatewayId": CF.reference("EC2::InternetGateway", name),
        ]
        return [
            CF("EC2::InternetGateway", name, ["Tags": tags.list()]), CF("EC2::VPCGatewayAttachment", name, attachment),
        ]
    }
}

extension RouteTable: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let table = TF.reference("aws_route_table", name)
        var all = [TF("aws_route_table", name, ["vpc_id": TF.reference("aws_vpc", vpc), "tags": .map(tags.values)])]
        guard let gateway, let subnet else { return all }
        let route: [String: HCL] = [
            "route_table_id": table, "destination_cidr_block": .text(Self.everywhere),
            "gateway_id": TF.reference("aws_internet_gateway", gateway),
        ]
        all.append(TF("aws_route", "route-\(Self.everywhere)", route))
        let association = ["route_table_id": table, "subnet_id": TF.reference("aws_subnet", subnet)]
        return all + [TF("aws_route_table_association", subnet, association)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let table = CF.reference("EC2::RouteTable", name)
        var all = [CF("EC2::RouteTable", name, ["VpcId": CF.reference("EC2::VPC", vpc), "Tags": tags.list()])]
        guard let gateway, let subnet else { return all }
        let route: JSONValue = [
            "RouteTableId": table, "DestinationCidrBlock": .string(Self.everywhere),
            "GatewayId": CF.reference("EC2::InternetGateway", gateway),
        ]
        all.append(
            CF("EC2::Route", Self.everywhere, after: [CF.logicalID("EC2::VPCGatewayAttachment", gateway)], route)
        )
        let association: JSONValue = ["RouteTableId": table, "SubnetId": CF.reference("EC2::Subnet", subnet)]
        return all + [CF("EC2::SubnetRouteTableAssociation", subnet, association)]
    }
}

extension SecurityGroup: AWSResource {
    /// Terraform removes the rule for outgoing traffic with which every group starts.
    func terraform(in region: String) -> [TerraformResource] {
        let group: [String: HCL] = [
            "name": .text(name), "description": .text(summary), "vpc_id": TF.reference("aws_vpc", vpc),
            "tags": .map(tags.values),
        ]
        let egress: [String: HCL] = [
            "type": "egress", "security_group_id": TF.reference("aws_security_group", name), "protocol": "-1",
            "from_port": 0, "to_port": 0, "cidr_blocks": HCL.text(RouteTable.everywhere).listed,
        ]
        return [TF("aws_security_group", name, group), TF("aws_security_group_rule", "\(name)-egress", egress)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "GroupName": .string(name), "GroupDescription": .string(summary), "VpcId": CF.reference("EC2::VPC", vpc),
            "Tags": tags.list(),
        ]
        return [CF("EC2::SecurityGroup", name, properties)]
    }
}

extension Ingress: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        sortedRules.map { rule in
            var body: [String: HCL] = [
                "type": "ingress", "security_group_id": TF.reference("aws_security_group", name),
                "protocol": .text(rule.transport), "from_port": .number(max(rule.from, 0)),
                "to_port": .number(max(rule.to, 0)),
            ]
            switch rule.source {
            case .network(let network): body["cidr_blocks"] = HCL.text(network).listed
            case .group(let other): body["source_security_group_id"] = TF.reference("aws_security_group", other)
            }
            return TF("aws_security_group_rule", "\(name)-\(rule.attribute)", body)
        }
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        sortedRules.map { rule in
            var body: JSONValue = [
                "GroupId": CF.reference("EC2::SecurityGroup", name), "IpProtocol": .string(rule.transport),
            ]
            if rule.transport != "-1" { (body["FromPort"], body["ToPort"]) = (.int(rule.from), .int(rule.to)) }
            switch rule.source {
            case .network(let network): body["CidrIp"] = .string(network)
            case .group(let other): body["SourceSecurityGroupId"] = CF.reference("EC2::SecurityGroup", other)
            }
            // Without its dots, one network could be taken for another.
            return CF("EC2::SecurityGroupIngress", name + rule.attribute.description.utf8.sha256.prefix(8), body)
        }
    }
}
