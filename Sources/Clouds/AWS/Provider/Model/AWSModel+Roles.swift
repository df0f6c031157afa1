// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Clouds
import ClusterAPI
import Core
import ObjectStores

extension AWSModel {
    /// How many characters IAM allows for the inline policies of a role.
    static let policyLimit = 10240

    var roles: [any AWSResource] {
        get throws {
            let needed = InstanceRole.allCases.filter { $0.needsIAMRole(among: cluster.groups) }
            return try needed.flatMap { role -> [any AWSResource] in
                [try iamRole(role), InstanceProfile(name: names.iamRole(role), role: names.iamRole(role))]
            } + serviceAccountRoles()
        }
    }

    private func iamRole(_ role: InstanceRole) throws -> IAMRole {
        let (name, settings) = (names.iamRole(role), spec.cloudSettings)
        let (policies, external) = (settings.part("additionalPolicies"), settings.part("externalPolicies"))
        let additional = try policies?.text(role.policyKey(in: policies)).flatMap {
            try JSONValue(parsing: Array($0.utf8)).array
        }
        var statements = storeStatements(of: role) + (role == .controlPlane ? controlPlaneStatements : [])
        if spec.allowsCloudRegistry { statements.append(Self.registryStatement) }
        if spec.allowsCloudRegistry, fillsRegistryCache { statements.append(Self.registryCacheStatement) }
        // Until then the role keeps kops' own statements for these, and IAM has no room for both.
        let isCommitted = !cluster.canReturnToKops
        if isCommitted { statements += addonStatements(of: role) }
        if role == .node, !groupsWithWarmPoolHook.isEmpty {
            statements.append(Self.allowing(["autoscaling:CompleteLifecycleAction"], on: groupsWithWarmPoolHook))
        }
        // Moved into one policy, they would count twice for a moment, or be missing for a moment.
        let isSeparate = rolesWithAdditionalPolicy.contains(name) && additional?.isEmpty == false
        if isCommitted, !isSeparate { statements += additional ?? [] }
        let policy = IAMRole.policy(of: statements)
        guard policy.line.count <= Self.policyLimit else {
            throw Failure(
                .permanent,
                code: "policy-too-large",
                "Cluster \(cluster.name): spec.additionalPolicies.\(role.policyKey(in: policies)): the policy would have"
                    + " \(policy.line.count) characters, but AWS allows \(Self.policyLimit)",
                hint: "create a managed policy, and name it in spec.externalPolicies"
            )
        }
        return IAMRole(
            name: name,
            policy: policy,
            attached: Set(external?.texts(role.policyKey(in: external)) ?? []),
            boundary: settings.part("iam")?.text("permissionsBoundary"),
            tags: tags(name).adding([AWSAccount.regionTag: region]).adding(
                isSeparate ? [IAMRole.additionalTag: "1"] : [:]
            ),
            additional: isSeparate ? additional.map(IAMRole.policy(of:)) : .none
        )
    }

    private static let registryStatement = allowing(
        [
            "ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "ecr:DescribeRepositories",
            "ecr:GetAuthorizationToken", "ecr:GetDownloadUrlForLayer", "ecr:GetRepositoryPolicy", "ecr:ListImages",
        ],
        on: ["*"]
    )

    private var fillsRegistryCache: Bool {
        cluster.groups.contains { cluster.containerd(for: $0)?.sendsCloudCredentialsToMirrors == true }
    }

    /// The first pull through a cache creates its repository, and imports the image.
    private static let registryCacheStatement = allowing(
        ["ecr:BatchImportUpstreamImage", "ecr:CreateRepository", "ecr:ReplicateImage", "ecr:TagResource"],
        on: ["*"]
    )

    /// What the control plane needs besides the state store, which is all that workers need.
    private var controlPlaneStatements: [JSONValue] {
        let own: JSONValue = ["aws:ResourceTag/\(AWSNames.clusterTag)": .string(cluster.name)]
        let secret = "arn:aws:secretsmanager:\(region):*:secret:\(names.keys)-??????"
        let profiles = cluster.groups.filter { $0.spec.role.role == .node }.compactMap(\.spec.instanceProfile)
        let keys = spec.etcdClusters.flatMap(\.etcdMembers).compactMap { EBSSettings($0.cloudSettings, .etcd).key }
        let drains = spec.terminationHandler != nil
        let queues = drains ? ["arn:aws:sqs:\(region):*:\(names.terminationQueue)"] : []
        var repaired = own
        repaired["aws:ResourceTag/\(AWSNames.groupTag)"] = .array(
            cluster.repairDelays.keys.sorted().map(JSONValue.string)
        )
        let zone = cluster.maintainedZone == nil ? nil : sharedResources.zone
        let statements = [
            Self.allowing(["ec2:DescribeInstances", "ec2:DescribeVolumes"], on: ["*"]),
            Self.allowing(["ec2:AttachVolume"], on: ["*"], where: own),
            Self.allowing(["secretsmanager:GetSecretValue"], on: [secret]),
            Self.allowing(["sqs:DeleteMessage", "sqs:GetQueueUrl", "sqs:ReceiveMessage"], on: queues),
            Self.allowing(["autoscaling:CompleteLifecycleAction"], on: drains ? ["*"] : [], where: own),
            Self.allowing(
                ["route53:ChangeResourceRecordSets", "route53:ListResourceRecordSets"],
                on: zone.map { ["arn:aws:route53:::hostedzone/\($0.id)"] } ?? []
            ),
            Self.allowing(
                ["autoscaling:TerminateInstanceInAutoScalingGroup"],
                on: cluster.repairDelays.isEmpty ? [] : ["*"],
                where: repaired
            ),
            // To learn which role a worker must have to be admitted.
            Self.allowing(["iam:GetInstanceProfile"], on: profiles),
            // EC2 uses a volume's key in the name of whoever attaches it.
            Self.allowing(
                ["kms:CreateGrant", "kms:Decrypt", "kms:DescribeKey", "kms:GenerateDataKeyWithoutPlaintext"],
                on: keys,
                where: ["kms:ViaService": "ec2.\(region).amazonaws.com"]
            ),
        ]
        return statements.filter { $0["Resource"] != .array([]) }
    }

    private static func allowing(
        _ actions: JSONValue,
        on resources: [String],
        where equal: JSONValue? = nil
    ) -> JSONValue {
        var statement: JSONValue = [
            "Effect": "Allow", "Action": actions, "Resource": .array(Set(resources).sorted().map(JSONValue.string)),
        ]
        statement["Condition"] = equal.map { ["StringEquals": $0] }
        return statement
    }

    private func storeStatements(of role: InstanceRole) -> [JSONValue] {
        let policy = store.flatMap(BucketLocation.init)?.policy(for: declaration.storeAccess(of: role, at: store ?? ""))
        let statements = policy?["Statement"]?.array ?? []
        guard role == .controlPlane else { return statements }
        let copying = Set(cluster.secondStores(beside: store ?? "").values).sorted().compactMap(BucketLocation.init)
            .flatMap { $0.statements(toCopyBackupsOf: cluster.name) }
        let added = copying.enumerated().filter { !(statements + copying.prefix($0)).contains($1) }.map(\.element)
        // S3 admits that an object is missing only to those who may list, and a read has no prefix to check.
        return (statements + added).map { statement -> JSONValue in
            guard let prefixes = statement["Condition"]?["StringLike"], prefixes["s3:prefix"] != nil else {
                return statement
            }
            var statement = statement
            statement["Condition"] = ["StringLikeIfExists": prefixes]
            return statement
        }
    }
}
