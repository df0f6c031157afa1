// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Core

private typealias TF = TerraformResource
private typealias CF = CloudFormationResource

extension IAMRole: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        func pretty(_ document: JSONValue?) -> [UInt8] { (try? document?.encoded()) ?? [] }
        var body: [String: HCL] = ["name": .text(name), "tags": .map(tags.values)]
        body["permissions_boundary"] = boundary.map(HCL.text)
        let role = TF.reference("aws_iam_role", name, "name")
        let attachments = attached.map { arn in
            TF(
                "aws_iam_role_policy_attachment",
                "\(name)-\(arn.utf8.sha256.prefix(8))",
                ["role": role, "policy_arn": .text(arn)]
            )
        }
        return attachments + [
            TF("aws_iam_role", name, body).reading("assume_role_policy", from: pretty(trust)),
            TF("aws_iam_role_policy", name, ["name": .text(name), "role": role]).reading(
                "policy",
                from: pretty(policy)
            ),
        ]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        var properties: JSONValue = [
            "RoleName": .string(name), "AssumeRolePolicyDocument": trust, "Tags": tags.list(),
            "Policies": [["PolicyName": .string(name), "PolicyDocument": policy ?? [:]]],
        ]
        if !attached.isEmpty { properties["ManagedPolicyArns"] = .array(attached.sorted().map(JSONValue.string)) }
        return [CF("IAM::Role", name, bounded(properties))]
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

extension KeyPair: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        [
            TF(
                Self.terraformType,
                name,
                ["key_name": .text(name), "public_key": .text(publicKey), "tags": .map(tags.values)]
            )
        ]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let properties: JSONValue = [
            "KeyName": .string(name), "PublicKeyMaterial": .string(publicKey), "Tags": tags.list(),
        ]
        return [CF(Self.cloudFormationType, name, properties)]
    }
}

extension EBSVolume: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        var body: [String: HCL] = [
            "availability_zone": .text(zone), "size": .number(size), "type": .text(settings.type),
            "encrypted": .flag(settings.isEncrypted), "final_snapshot": true, "tags": .map(tags.values),
        ]
        body["iops"] = settings.iops.map(HCL.number)
        body["throughput"] = settings.throughput.map(HCL.number)
        body["kms_key_id"] = settings.key.map(HCL.text)
        return [TF("aws_ebs_volume", name, body)]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        var properties = properties
        properties["Tags"] = tags.list()
        return [CF("EC2::Volume", name, properties).keepingSnapshot]
    }
}

extension LaunchTemplate: AWSResource {
    func terraform(in region: String) -> [TerraformResource] {
        let mappings = disks.sorted { $0.key < $1.key }.map { device, disk -> [String: HCL] in
            ["device_name": .text(device), "ebs": .block(disk.terraform)]
        }
        var interface: [String: HCL] = [
            "device_index": 0, "associate_public_ip_address": .flag(hasPublicAddress), "delete_on_termination": true,
            "security_groups": securityGroups.terraform,
        ]
        if hasIPv6Address { interface["ipv6_address_count"] = .number(1) }
        var body: [String: HCL] = [
            "name": .text(name), "image_id": .text(image), "instance_type": .text(instanceType),
            "tags": .map(tags.values), "block_device_mappings": .blocks(mappings),
            "network_interfaces": .block(interface),
            "tag_specifications": .block(["resource_type": "volume", "tags": .map(tags.values)]),
        ]
        body["key_name"] = keyPair?.terraform
        if let profile {
            let field = if case .own = profile { "name" } else { "arn" }
            body["iam_instance_profile"] = .block([field: profile.terraform])
        }
        let template = TF("aws_launch_template", name, body.merging(options.terraform) { $1 })
        return [userData.isEmpty ? template : template.reading("user_data", from: userData, with: "filebase64")]
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        var interface: JSONValue = [
            "DeviceIndex": 0, "AssociatePublicIpAddress": .bool(hasPublicAddress), "DeleteOnTermination": true,
            "Groups": securityGroups.cloudFormation,
        ]
        if hasIPv6Address { interface["Ipv6AddressCount"] = .int(1) }
        var data = commonData
        data["NetworkInterfaces"] = [interface]
        data["BlockDeviceMappings"] = diskMappings
        data["TagSpecifications"] = [["ResourceType": "volume", "Tags": tags.list()]]
        data["KeyName"] = keyPair?.cloudFormation
        if let profile, case .own = profile { data["IamInstanceProfile"] = ["Name": profile.cloudFormation] }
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
        // Empty lists are stated, since Terraform would leave attached what a missing one had named.
        var body: [String: HCL] = [
            "name": .text(name), "min_size": .number(minSize), "max_size": .number(maxSize), "tag": .blocks(tags),
            "vpc_zone_identifier": subnets.terraform, "target_group_arns": targetGroups.terraform,
            "load_balancers": .list(loadBalancers.sorted().map(HCL.text)),
            "suspended_processes": .list(suspendedProcesses.sorted().map(HCL.text)),
            "capacity_rebalance": .flag(rebalances), "protect_from_scale_in": .flag(protectsMachines),
            "max_instance_lifetime": .number(lifetime),
        ]
        let id = TF.reference("aws_launch_template", template)
        let version = TF.reference("aws_launch_template", template, "latest_version")
        if let mix {
            let launch: [String: HCL] = [
                "launch_template_specification": .block(["launch_template_id": id, "version": version]),
                "override": .blocks(mix.types.map { ["instance_type": .text($0)] }),
            ]
            body["mixed_instances_policy"] = .block([
                "launch_template": .block(launch), "instances_distribution": .block(mix.distribution.terraform),
            ])
        } else {
            body["launch_template"] = .block(["id": id, "version": version])
        }
        body["warm_pool"] = warmPool?.terraform
        return [TF("aws_autoscaling_group", name, body)] + hooks.map { $0.terraform(of: name) }
    }

    func cloudFormation(in region: String) -> [CloudFormationResource] {
        let version = CF.attribute("EC2::LaunchTemplate", template, "LatestVersionNumber")
        let latest: JSONValue = ["LaunchTemplateId": CF.reference("EC2::LaunchTemplate", template), "Version": version]
        var properties: JSONValue = [
            "AutoScalingGroupName": .string(name), "MinSize": "\(minSize)", "MaxSize": "\(maxSize)",
            "VPCZoneIdentifier": subnets.cloudFormation, "TargetGroupARNs": targetGroups.cloudFormation,
            "LoadBalancerNames": .array(loadBalancers.sorted().map(JSONValue.string)),
            "CapacityRebalance": .bool(rebalances), "NewInstancesProtectedFromScaleIn": .bool(protectsMachines),
            "MaxInstanceLifetime": .int(lifetime), "Tags": tags.list(with: ["PropagateAtLaunch": true]),
        ]
        properties[mix == nil ? "LaunchTemplate" : "MixedInstancesPolicy"] = mix?.document(template: latest) ?? latest
        var parts = hooks.map { $0.cloudFormation(of: name) }
        if let pool = warmPool?.cloudFormation(of: name, after: parts) { parts.append(pool) }
        return [CF("AutoScaling::AutoScalingGroup", name, properties)] + parts
    }
}
