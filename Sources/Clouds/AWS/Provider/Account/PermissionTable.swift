// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Convergence

/// Every action of IAM that an operator needs, with what it is for and the changes that certainly fail without it.
///
/// A row names no change if only some changes of a kind need it, or if the policy of an existing queue, secret or bucket
/// could allow it. The tests compare this with the calls that updates make.
enum PermissionTable {
    /// What some actions are for.
    enum Purpose: String, CaseIterable {
        case cluster = "every cluster"
        case keyring = "a shared keyring"
        case balancer = "a load balancer"
        case names = "names in Route 53"
        case notices = "nodeTerminationHandler"
        case issuer = "roles for pods"
        case parameter = "an image that a parameter names"
        case takeover = "a takeover from kops"
        case indirect = "what AWS checks for a load balancer in some accounts"
        case checks = "the checks of permissions and quotas"
    }

    /// Only needed while the account lacks one of the ``linkedRoles``.
    static let linking = "iam:CreateServiceLinkedRole"
    /// The role that AWS creates in the caller's name with an account's first object of a kind.
    static let linkedRoles = [
        AutoscalingGroup.kind: "AWSServiceRoleForAutoScaling",
        LoadBalancer.kind: "AWSServiceRoleForElasticLoadBalancing",
    ]

    static func actions(for purposes: Set<Purpose>) -> [String] {
        rows.filter { purposes.contains($0.purpose) }.flatMap(\.actions).sorted()
    }

    /// Those without which a change certainly fails.
    static func actions(for entry: PlanEntry) -> Set<String> {
        Set(rows.filter { $0.needs.contains { $0.holds(entry) } }.flatMap(\.actions))
    }

    private static let rows: [Row] = [lifecycles, ec2, autoscaling, iam, balancing, others].flatMap(\.self)

    /// A resource of EC2 that is created with its tags, and retagged.
    private static let tagged: [(kind: String, create: String, delete: String)] = [
        (VPC.kind, "CreateVpc", "DeleteVpc"),
        (DHCPOptions.kind, "CreateDhcpOptions", "DeleteDhcpOptions"),
        (Subnet.kind, "CreateSubnet", "DeleteSubnet"),
        (InternetGateway.kind, "CreateInternetGateway", "DeleteInternetGateway"),
        (EgressOnlyGateway.kind, "CreateEgressOnlyInternetGateway", "DeleteEgressOnlyInternetGateway"),
        (ElasticIP.kind, "AllocateAddress", "ReleaseAddress"),
        (NATGateway.kind, "CreateNatGateway", "DeleteNatGateway"),
        (RouteTable.kind, "CreateRouteTable", "DeleteRouteTable"),
        (SecurityGroup.kind, "CreateSecurityGroup", "DeleteSecurityGroup"),
        (KeyPair.kind, "ImportKeyPair", "DeleteKeyPair"),
        (EBSVolume.kind, "CreateVolume", "DeleteVolume"),
        (LaunchTemplate.kind, "CreateLaunchTemplate", "DeleteLaunchTemplate"),
    ]

    private static let lifecycles: [Row] = tagged.flatMap { kind, create, delete in
        [Row("ec2", create, .creating(kind)), Row("ec2", delete, .deleting(kind))]
    }

    private static let tagging = Need { entry in
        let addsTags = entry.changes.contains { $0.field == "tags" && $0.adds }
        return tagged.contains { $0.kind == entry.kind } && (entry.action == .create || addsTags)
    }

    private static let ec2: [Row] = [
        Row("ec2", "AssociateDhcpOptions", .creating(DHCPAssociation.kind)),
        Row("ec2", "AssociateRouteTable", .adding("subnets", to: RouteTable.kind)),
        Row("ec2", "AssociateVpcCidrBlock", .creating(CIDRBlock.kind, IPv6Block.kind)),
        Row("ec2", "AttachInternetGateway", .setting("vpc", of: InternetGateway.kind)),
        Row("ec2", "AuthorizeSecurityGroupEgress", .setting("ipv6-egress", of: SecurityGroup.kind)),
        Row("ec2", "AuthorizeSecurityGroupIngress", .adding("rules", to: Ingress.kind, SharedIngress.kind)),
        Row("ec2", "CreateLaunchTemplateVersion", .setting(of: LaunchTemplate.kind).ofExisting),
        Row(
            "ec2",
            "CreateRoute",
            .creating(IPv6Route.kind, AdditionalRoute.kind),
            .setting("gateway", of: RouteTable.kind).ofNew
        ),
        Row("ec2", "CreateTags", tagging),
        Row("ec2", "DeleteRoute DeleteTags", .deleting(AdditionalRoute.kind)),
        Row("ec2", "ModifyVolume", .setting("size", "type", of: EBSVolume.kind).ofExisting),
        Row("ec2", "ModifyVpcAttribute", .setting("dns-host-names", of: VPC.kind)),
        Row("ec2", "ReplaceRoute", .setting("target", of: AdditionalRoute.kind).ofExisting),
        // Auto Scaling makes sure that the caller could launch the template.
        Row("ec2", "RunInstances", .creating(AutoscalingGroup.kind)),
        Row(
            "ec2",
            """
            AssociateSubnetCidrBlock DescribeAddresses DescribeDhcpOptions DescribeEgressOnlyInternetGateways
            DescribeImages DescribeInstanceTypeOfferings DescribeInstanceTypes DescribeInstances
            DescribeInternetGateways DescribeKeyPairs DescribeLaunchTemplateVersions DescribeLaunchTemplates
            DescribeNatGateways DescribeNetworkInterfaces DescribeRouteTables DescribeSecurityGroups DescribeSubnets
            DescribeVolumes DescribeVpcAttribute DescribeVpcs DetachInternetGateway DisassociateRouteTable
            DisassociateVpcCidrBlock GetConsoleOutput GetEbsEncryptionByDefault RevokeSecurityGroupIngress
            TerminateInstances
            """
        ),
        Row("ec2", "DeleteLaunchTemplateVersions", for: .takeover),
    ]

    private static let hooking = Need.changing(AutoscalingGroup.kind) {
        $0.field == "lifecycle-hooks" && $0.to?.description != "none"
    }
    private static let resizing = Need.setting(
        "min-size",
        "max-size",
        "subnets",
        "template-version",
        of: AutoscalingGroup.kind
    )

    private static let autoscaling: [Row] = [
        Row("autoscaling", "CreateAutoScalingGroup", .creating(AutoscalingGroup.kind)),
        Row("autoscaling", "DeleteAutoScalingGroup", .deleting(AutoscalingGroup.kind)),
        Row("autoscaling", "PutLifecycleHook", hooking.ofNew),
        Row("autoscaling", "PutWarmPool", .creating(AutoscalingGroup.kind, with: "warm-pool", in: "options")),
        Row("autoscaling", "SuspendProcesses", .creating(AutoscalingGroup.kind, with: "suspended", in: "options")),
        Row("autoscaling", "UpdateAutoScalingGroup", resizing.ofExisting),
        Row(
            "autoscaling",
            """
            AttachLoadBalancerTargetGroups AttachLoadBalancers CreateOrUpdateTags DeleteLifecycleHook DeleteTags
            DeleteWarmPool DescribeAutoScalingGroups DescribeLifecycleHooks DescribeScalingActivities DescribeWarmPool
            DetachInstances DetachLoadBalancerTargetGroups DetachLoadBalancers ResumeProcesses SetInstanceProtection
            TerminateInstanceInAutoScalingGroup
            """
        ),
        Row("autoscaling", "CompleteLifecycleAction", for: .takeover),
    ]

    private static let attaching = Need.creating(IAMRole.kind, with: "attached", in: "managed-policies")

    private static let iam: [Row] = [
        Row("iam", "AddRoleToInstanceProfile CreateInstanceProfile PassRole", .creating(InstanceProfile.kind)),
        Row("iam", "AttachRolePolicy", .creating(TakeoverPolicy.kind), attaching),
        Row("iam", "CreateRole TagRole", .creating(IAMRole.kind)),
        Row("iam", "CreateServiceLinkedRole", .creating(AutoscalingGroup.kind, LoadBalancer.kind)),
        Row("iam", "DeleteInstanceProfile", .deleting(InstanceProfile.kind)),
        Row("iam", "DeleteRole", .deleting(IAMRole.kind)),
        Row("iam", "DetachRolePolicy", .creating(TakeoverPolicy.kind)),
        Row("iam", "PutRolePolicy", .setting("policy", "additional-policy", of: IAMRole.kind)),
        Row(
            "iam",
            """
            DeleteRolePermissionsBoundary DeleteRolePolicy GetInstanceProfile GetRole GetRolePolicy
            ListAttachedRolePolicies ListInstanceProfiles ListInstanceProfilesForRole ListRolePolicies ListRoles
            PutRolePermissionsBoundary RemoveRoleFromInstanceProfile TagInstanceProfile UntagInstanceProfile UntagRole
            UpdateAssumeRolePolicy
            """
        ),
        Row(
            "iam",
            "AddClientIDToOpenIDConnectProvider",
            for: .issuer,
            .adding("audiences", to: OIDCProvider.kind).ofExisting
        ),
        Row("iam", "CreateOpenIDConnectProvider TagOpenIDConnectProvider", for: .issuer, .creating(OIDCProvider.kind)),
        Row("iam", "DeleteOpenIDConnectProvider", for: .issuer, .deleting(OIDCProvider.kind)),
        Row("iam", "GetOpenIDConnectProvider ListOpenIDConnectProviders", for: .issuer),
        Row("iam", "RemoveClientIDFromOpenIDConnectProvider UntagOpenIDConnectProvider", for: .issuer),
        Row("iam", "CreatePolicy DeletePolicy", for: .takeover, .creating(TakeoverPolicy.kind)),
        Row("iam", "GetAccountSummary GetGroupPolicy GetPolicy GetPolicyVersion GetUserPolicy", for: .checks),
        Row("iam", "ListAttachedGroupPolicies ListAttachedUserPolicies ListGroupPolicies", for: .checks),
        Row("iam", "ListGroupsForUser ListUserPolicies SimulatePrincipalPolicy", for: .checks),
    ]

    private static let elb = "elasticloadbalancing"

    private static let balancing: [Row] = [
        // The deletion of a cluster also removes the load balancers of its Services.
        Row(elb, "DeleteLoadBalancer", .deleting(LoadBalancer.kind)),
        Row(elb, "DeleteTargetGroup", .deleting(TargetGroup.kind)),
        Row(elb, "DescribeLoadBalancers DescribeTags DescribeTargetGroups"),
        Row(elb, "AddTags", for: .balancer, .creating(LoadBalancer.kind, TargetGroup.kind, BalancerSettings.kind)),
        Row(elb, "CreateListener", for: .balancer, .creating(Listener.kind)),
        Row(elb, "CreateLoadBalancer", for: .balancer, .creating(LoadBalancer.kind)),
        Row(elb, "CreateTargetGroup", for: .balancer, .creating(TargetGroup.kind)),
        Row(elb, "DeleteListener", for: .balancer, .deleting(Listener.kind)),
        Row(elb, "ModifyListener", for: .balancer, .setting(of: Listener.kind).ofModified),
        Row(
            elb,
            "ModifyLoadBalancerAttributes",
            for: .balancer,
            .setting(of: BalancerSettings.kind),
            .deleting(BalancerSettings.kind)
        ),
        Row(elb, "ModifyTargetGroup", for: .balancer, .setting("health-check", of: TargetGroup.kind).ofExisting),
        Row(elb, "ModifyTargetGroupAttributes", for: .balancer, .setting("settings", of: TargetGroup.kind)),
        Row(elb, "RemoveTags", for: .balancer, .deleting(BalancerSettings.kind)),
        Row(elb, "DescribeListeners DescribeLoadBalancerAttributes DescribeTargetGroupAttributes", for: .balancer),
        Row(elb, "SetSecurityGroups SetSubnets", for: .balancer),
        Row("ec2", "GetSecurityGroupsForVpc ValidateSecurityGroupQuotasForInterface", for: .indirect),
    ]

    private static let others: [Row] = [
        Row("secretsmanager", "CreateSecret TagResource", .creating(KeySecret.kind)),
        Row("secretsmanager", "DeleteSecret DescribeSecret UntagResource UpdateSecret"),
        Row(
            "secretsmanager",
            "GetSecretValue PutResourcePolicy PutSecretValue UpdateSecretVersionStage",
            for: .keyring
        ),
        Row("route53", "ChangeResourceRecordSets", for: .names, .creating(DNSRecord.kind), .deleting(DNSRecord.kind)),
        Row("route53", "GetHostedZone ListHostedZonesByName ListResourceRecordSets", for: .names),
        Row("sqs", "CreateQueue TagQueue", for: .notices, .creating(EventQueue.kind)),
        Row(
            "sqs",
            "DeleteQueue GetQueueAttributes GetQueueUrl ListQueueTags SetQueueAttributes UntagQueue",
            for: .notices
        ),
        Row("events", "PutRule PutTargets TagResource", for: .notices, .creating(EventRule.kind)),
        Row("events", "DeleteRule", for: .notices, .deleting(EventRule.kind)),
        Row("events", "DescribeRule ListTagsForResource ListTargetsByRule RemoveTargets UntagResource", for: .notices),
        Row("ssm", "GetParameter", for: .parameter),
        Row("servicequotas", "GetServiceQuota", for: .checks),
    ]
}

private struct Row: Sendable {
    let actions: [String]
    let purpose: PermissionTable.Purpose
    let needs: [Need]

    init(_ service: String, _ names: String, for purpose: PermissionTable.Purpose = .cluster, _ needs: Need...) {
        actions = names.split(whereSeparator: \.isWhitespace).map { "\(service):\($0)" }
        self.purpose = purpose
        self.needs = needs
    }
}

/// The entries of a plan that need an action.
private struct Need: Sendable {
    let holds: @Sendable (PlanEntry) -> Bool

    var ofNew: Need { Need { $0.action == .create && holds($0) } }
    var ofExisting: Need { Need { $0.action != .create && holds($0) } }
    var ofModified: Need { Need { $0.action == .modify && holds($0) } }

    static func creating(_ kinds: String...) -> Need { Need { $0.action == .create && kinds.contains($0.kind) } }
    static func deleting(_ kind: String) -> Need { Need { $0.action == .delete && $0.kind == kind } }

    /// A new object, one of whose attributes states a member.
    static func creating(_ kind: String, with member: String, in field: String) -> Need {
        changing(kind) { $0.field == field && $0.to?.description.contains("\(member)=") == true }.ofNew
    }

    /// One of some fields; without any, whichever but the tags.
    static func setting(_ fields: String..., of kind: String) -> Need {
        changing(kind) { fields.isEmpty ? $0.field != "tags" : fields.contains($0.field) }
    }

    static func adding(_ field: String, to kinds: String...) -> Need {
        Need { kinds.contains($0.kind) && $0.changes.contains { $0.field == field && $0.adds } }
    }

    static func changing(_ kind: String, where matches: @escaping @Sendable (Change) -> Bool) -> Need {
        Need { $0.kind == kind && $0.changes.contains(where: matches) }
    }
}

extension Change {
    /// Of a list or a map, a plan shows only the members that come and go.
    fileprivate var adds: Bool { to?.description.isEmpty == false }
}
