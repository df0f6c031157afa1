// SPDX-License-Identifier: Apache-2.0
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension IAMRole: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        func pretty(_ document: JSONValue?) -> [UInt8] { (try? document?.encoded()) ?? [] }
        return [
            TF("aws_iam_role", name, ["name": .text(name), "tags": .map(tags.values)])
                .reading("assume_role_policy", from: pretty(trust)),
            TF("aws_iam_role_policy", name, ["name": .text(name), "role": TF.reference("aws_iam_role", name, "name")])
                .reading("policy", from: pretty(policy)),
        ]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "RoleName": .string(name), "AssumeRolePolicyDocument": trust, "Tags": tags.list(),
            "Policies": [["PolicyName": .string(name), "PolicyDocument": policy ?? [:]]],
        ]
        return [CF("IAM::Role", name, properties)]
    }
}

extension InstanceProfile: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let role = TF.reference("aws_iam_role", role ?? name, "name")
        return [
            TF(
                "aws_iam_instance_profile",
                name,
                ["name": .text(name), "path": .text(Self.path(in: region)), "role": role]
            )
        ]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "InstanceProfileName": .string(name), "Path": .string(Self.path(in: region)),
            "Roles": [CF.reference("IAM::Role", role ?? name)],
        ]
        return [CF("IAM::InstanceProfile", name, properties)]
    }
}

extension EBSVolume: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let body: [String: HCL] = [
            "availability_zone": .text(zone), "size": .number(size), "type": "gp3", "encrypted": true,
            "final_snapshot": true, "tags": .map(tags.values),
        ]
        return [TF("aws_ebs_volume", name, body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "AvailabilityZone": .string(zone), "Size": .int(size), "VolumeType": "gp3", "Encrypted": true,
            "Tags": tags.list(),
        ]
        return [CF("EC2::Volume", name, properties).keepingSnapshot]
    }
}

extension LaunchTemplate: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let disk: [String: HCL] = [
            "volume_size": .number(rootSize), "volume_type": "gp3", "encrypted": true, "delete_on_termination": true,
        ]
        let interface: [String: HCL] = [
            "device_index": 0, "associate_public_ip_address": true, "delete_on_termination": true,
            "security_groups": TF.reference("aws_security_group", securityGroup).listed,
        ]
        let body: [String: HCL] = [
            "name": .text(name), "image_id": .text(image), "instance_type": .text(instanceType),
            "tags": .map(tags.values),
            "iam_instance_profile": .block(["name": TF.reference("aws_iam_instance_profile", profile, "name")]),
            "block_device_mappings": .block(["device_name": .text(rootDevice), "ebs": .block(disk)]),
            "metadata_options": .block([
                "http_endpoint": "enabled", "http_tokens": "required", "http_put_response_hop_limit": 1,
            ]),
            "network_interfaces": .block(interface),
            "tag_specifications": .block(["resource_type": "volume", "tags": .map(tags.values)]),
        ]
        return [TF("aws_launch_template", name, body).reading("user_data", from: userData, with: "filebase64")]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let interface: JSONValue = [
            "DeviceIndex": 0, "AssociatePublicIpAddress": true, "DeleteOnTermination": true,
            "Groups": [CF.reference("EC2::SecurityGroup", securityGroup)],
        ]
        let data: JSONValue = [
            "ImageId": .string(image), "InstanceType": .string(instanceType), "UserData": encodedUserData,
            "IamInstanceProfile": ["Name": CF.reference("IAM::InstanceProfile", profile)],
            "NetworkInterfaces": [interface],
            "BlockDeviceMappings": [rootDisk], "MetadataOptions": Self.metadataOptions,
            "TagSpecifications": [["ResourceType": "volume", "Tags": tags.list()]],
        ]
        let properties: JSONValue = [
            "LaunchTemplateName": .string(name), "LaunchTemplateData": data,
            "TagSpecifications": [["ResourceType": "launch-template", "Tags": tags.list()]],
        ]
        return [CF("EC2::LaunchTemplate", name, properties)]
    }
}

extension AutoscalingGroup: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let tags = tags.values.sorted { $0.key < $1.key }.map { key, value -> [String: HCL] in
            ["key": .text(key), "value": .text(value), "propagate_at_launch": true]
        }
        let template = [
            "id": TF.reference("aws_launch_template", template),
            "version": TF.reference("aws_launch_template", template, "latest_version"),
        ]
        let body: [String: HCL] = [
            "name": .text(name), "min_size": .number(minSize), "max_size": .number(maxSize), "tag": .blocks(tags),
            "launch_template": .block(template), "vpc_zone_identifier": TF.reference("aws_subnet", subnet).listed,
        ]
        return [TF("aws_autoscaling_group", name, body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let version: JSONValue = [
            "Fn::GetAtt": [.string(CF.logicalID("EC2::LaunchTemplate", template)), "LatestVersionNumber"]
        ]
        let properties: JSONValue = [
            "AutoScalingGroupName": .string(name), "MinSize": "\(minSize)", "MaxSize": "\(maxSize)",
            "LaunchTemplate": ["LaunchTemplateId": CF.reference("EC2::LaunchTemplate", template), "Version": version],
            "VPCZoneIdentifier": [CF.reference("EC2::Subnet", subnet)],
            "Tags": tags.list(with: ["PropagateAtLaunch": true]),
        ]
        return [CF("AutoScaling::AutoScalingGroup", name, properties)]
    }
}
