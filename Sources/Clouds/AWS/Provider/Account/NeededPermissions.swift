// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Convergence

/// The actions of IAM without which a change certainly fails.
///
/// What only some changes of a kind need is left out, and so is what the policy of an existing queue, secret or bucket could
/// allow. The tests compare this with the calls that updates make.
enum NeededPermissions {
    /// Only needed while the account lacks one of the ``linkedRoles``.
    static let linking = "iam:CreateServiceLinkedRole"
    /// The role that AWS creates in the caller's name with an account's first object of a kind.
    static let linkedRoles = [
        AutoscalingGroup.kind: "AWSServiceRoleForAutoScaling",
        LoadBalancer.kind: "AWSServiceRoleForElasticLoadBalancing",
    ]

    /// A resource of EC2 that is created with its tags, and retagged.
    private static let tagged: [String: (create: String, delete: String)] = [
        VPC.kind: ("CreateVpc", "DeleteVpc"),
        DHCPOptions.kind: ("CreateDhcpOptions", "DeleteDhcpOptions"),
        Subnet.kind: ("CreateSubnet", "DeleteSubnet"),
        InternetGateway.kind: ("CreateInternetGateway", "DeleteInternetGateway"),
        EgressOnlyGateway.kind: ("CreateEgressOnlyInternetGateway", "DeleteEgressOnlyInternetGateway"),
        ElasticIP.kind: ("AllocateAddress", "ReleaseAddress"),
        NATGateway.kind: ("CreateNatGateway", "DeleteNatGateway"),
        RouteTable.kind: ("CreateRouteTable", "DeleteRouteTable"),
        SecurityGroup.kind: ("CreateSecurityGroup", "DeleteSecurityGroup"),
        KeyPair.kind: ("ImportKeyPair", "DeleteKeyPair"),
        EBSVolume.kind: ("CreateVolume", "DeleteVolume"),
        LaunchTemplate.kind: ("CreateLaunchTemplate", "DeleteLaunchTemplate"),
    ]

    private static let creating: [String: [String]] = [
        CIDRBlock.kind: ["ec2:AssociateVpcCidrBlock"],
        IPv6Block.kind: ["ec2:AssociateVpcCidrBlock"],
        IPv6Route.kind: ["ec2:CreateRoute"],
        AdditionalRoute.kind: ["ec2:CreateRoute"],
        DHCPAssociation.kind: ["ec2:AssociateDhcpOptions"],
        IAMRole.kind: ["iam:CreateRole", "iam:TagRole"],
        TakeoverPolicy.kind: ["iam:CreatePolicy", "iam:AttachRolePolicy", "iam:DetachRolePolicy", "iam:DeletePolicy"],
        InstanceProfile.kind: ["iam:CreateInstanceProfile", "iam:AddRoleToInstanceProfile", "iam:PassRole"],
        OIDCProvider.kind: ["iam:CreateOpenIDConnectProvider", "iam:TagOpenIDConnectProvider"],
        // Auto Scaling makes sure that the caller could launch the template.
        AutoscalingGroup.kind: ["autoscaling:CreateAutoScalingGroup", "ec2:RunInstances", linking],
        LoadBalancer.kind: ["elasticloadbalancing:CreateLoadBalancer", "elasticloadbalancing:AddTags", linking],
        TargetGroup.kind: ["elasticloadbalancing:CreateTargetGroup", "elasticloadbalancing:AddTags"],
        BalancerSettings.kind: ["elasticloadbalancing:AddTags"],
        Listener.kind: ["elasticloadbalancing:CreateListener"],
        DNSRecord.kind: ["route53:ChangeResourceRecordSets"],
        KeySecret.kind: ["secretsmanager:CreateSecret", "secretsmanager:TagResource"],
        EventQueue.kind: ["sqs:CreateQueue", "sqs:TagQueue"],
        EventRule.kind: ["events:PutRule", "events:TagResource", "events:PutTargets"],
    ]

    private static let deleting: [String: [String]] = [
        AdditionalRoute.kind: ["ec2:DeleteRoute", "ec2:DeleteTags"],
        IAMRole.kind: ["iam:DeleteRole"],
        InstanceProfile.kind: ["iam:DeleteInstanceProfile"],
        OIDCProvider.kind: ["iam:DeleteOpenIDConnectProvider"],
        AutoscalingGroup.kind: ["autoscaling:DeleteAutoScalingGroup"],
        LoadBalancer.kind: ["elasticloadbalancing:DeleteLoadBalancer"],
        TargetGroup.kind: ["elasticloadbalancing:DeleteTargetGroup"],
        BalancerSettings.kind: [
            "elasticloadbalancing:ModifyLoadBalancerAttributes", "elasticloadbalancing:RemoveTags",
        ],
        Listener.kind: ["elasticloadbalancing:DeleteListener"],
        DNSRecord.kind: ["route53:ChangeResourceRecordSets"],
        EventRule.kind: ["events:DeleteRule"],
    ]

    /// What a new object needs if one of its attributes states a member.
    private static let stating: [(kind: String, field: String, member: String, action: String)] = [
        (AutoscalingGroup.kind, "options", "suspended", "autoscaling:SuspendProcesses"),
        (AutoscalingGroup.kind, "options", "warm-pool", "autoscaling:PutWarmPool"),
        (IAMRole.kind, "managed-policies", "attached", "iam:AttachRolePolicy"),
    ]

    static func of(_ entry: PlanEntry) -> Set<String> {
        let (kind, ec2) = (entry.kind, tagged[entry.kind])
        var actions = entry.changes.compactMap { action(for: $0, in: entry) }
        switch entry.action {
        case .create:
            actions += creating[kind] ?? []
            for row in stating where row.kind == kind {
                let value = entry.changes.first { $0.field == row.field }?.to?.description ?? ""
                if value.contains("\(row.member)=") { actions.append(row.action) }
            }
            if let ec2 { actions += ["ec2:\(ec2.create)", "ec2:CreateTags"] }
        case .delete:
            actions += deleting[kind] ?? []
            if let ec2 { actions.append("ec2:\(ec2.delete)") }
        case .modify, .start: break
        }
        return Set(actions)
    }

    private static func action(for change: Change, in entry: PlanEntry) -> String? {
        // Of a list or a map, a plan shows only the members that come and go.
        let (adds, isNew) = (change.to?.description.isEmpty == false, entry.action == .create)
        switch (entry.kind, change.field) {
        case (_, "tags"): return adds && tagged[entry.kind] != nil ? "ec2:CreateTags" : nil
        case (VPC.kind, "dns-host-names"): return "ec2:ModifyVpcAttribute"
        case (InternetGateway.kind, "vpc"): return "ec2:AttachInternetGateway"
        case (RouteTable.kind, "gateway") where isNew: return "ec2:CreateRoute"
        case (RouteTable.kind, "subnets") where adds: return "ec2:AssociateRouteTable"
        case (AdditionalRoute.kind, "target") where !isNew: return "ec2:ReplaceRoute"
        case (SecurityGroup.kind, "ipv6-egress"): return "ec2:AuthorizeSecurityGroupEgress"
        case (Ingress.kind, "rules") where adds, (SharedIngress.kind, "rules") where adds:
            return "ec2:AuthorizeSecurityGroupIngress"
        case (EBSVolume.kind, "size") where !isNew, (EBSVolume.kind, "type") where !isNew: return "ec2:ModifyVolume"
        case (LaunchTemplate.kind, _) where !isNew: return "ec2:CreateLaunchTemplateVersion"
        case (AutoscalingGroup.kind, "lifecycle-hooks") where isNew:
            return change.to?.description == "none" ? nil : "autoscaling:PutLifecycleHook"
        case (AutoscalingGroup.kind, let field) where !isNew:
            return ["min-size", "max-size", "subnets", "template-version"].contains(field)
                ? "autoscaling:UpdateAutoScalingGroup" : nil
        case (IAMRole.kind, "policy"), (IAMRole.kind, "additional-policy"): return "iam:PutRolePolicy"
        case (OIDCProvider.kind, "audiences") where adds && !isNew: return "iam:AddClientIDToOpenIDConnectProvider"
        case (TargetGroup.kind, "settings"): return "elasticloadbalancing:ModifyTargetGroupAttributes"
        case (TargetGroup.kind, "health-check") where !isNew: return "elasticloadbalancing:ModifyTargetGroup"
        case (BalancerSettings.kind, _): return "elasticloadbalancing:ModifyLoadBalancerAttributes"
        case (Listener.kind, _) where entry.action == .modify: return "elasticloadbalancing:ModifyListener"
        default: return nil
        }
    }
}
