// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import ClusterAPI
import Core

/// The settings that AWS has.
extension SettingRule {
    static let cluster: [String: Self] = [
        "additionalNetworkCIDRs": .each(.form("an IPv4 network", example: "172.21.0.0/16") { IPv4CIDR($0) != nil }),
        "additionalPolicies": byRole(statements), "externalPolicies": byRole(.each(policy)), "sshKeyName": .any,
        "cloudConfig": .fields([
            "awsEBSCSIDriver": .any, "disableSecurityGroupIngress": .any, "elbSecurityGroup": securityGroup,
            "manageStorageClasses": .any, "nlbSecurityGroupMode": .oneOf(["Managed"]),
            "nodeIPFamilies": .each(.oneOf(["ipv4", "ipv6"])),
        ]),
        "iam": .fields([
            "allowContainerRegistry": .any, "legacy": .oneOf(["false"]), "permissionsBoundary": policy,
            "serviceAccountExternalPermissions": .each(serviceAccount), "useServiceAccountExternalPermissions": .any,
        ]),
        "DisableSubnetTags": .any, "warmPool": warmPool,
        "nodeTerminationHandler": .fields([
            "enableRebalanceDraining": .any, "enableSQSTerminationDraining": .any,
            "enableScheduledEventDraining": .any, "enableSpotInterruptionDraining": .any, "enabled": .any,
            "enableRebalanceMonitoring": .any, "excludeFromLoadBalancers": .any,
            "podTerminationGracePeriod": .number(-1...3600),
            "managedASGTag": .form("the key of a tag", example: "aws-node-termination-handler/managed") { key in
                TagRules.problem(key, "") == nil || key.hasPrefix("kubernetes.io/cluster/") && TagRules.fits(key, "")
            },
        ]),
        "serviceAccountIssuerDiscovery": discovery, "target": target,
    ]

    static let etcdMember: [String: Self] = [
        "encryptedVolume": .any, "kmsKeyId": key, "volumeIops": .any, "volumeThroughput": .any,
        "volumeType": .oneOf(solidStateTypes),
    ]

    static let group: [String: Self] = [
        "additionalSecurityGroups": .each(securityGroup), "securityGroupOverride": securityGroup,
        "associatePublicIp": .any, "autoscale": .any, "autoscalePriority": .any, "capacityRebalance": .any,
        "cpuCredits": .oneOf(["standard", "unlimited"]),
        "detailedInstanceMonitoring": .any, "externalLoadBalancers": .each(loadBalancer),
        "iam": .fields(["profile": arn("an instance profile", "iam::123456789012", "instance-profile/")]),
        // Auto Scaling neither stops nor hibernates a spot instance.
        "instanceInterruptionBehavior": .oneOf(["terminate"]),
        "instanceMetadata": .fields([
            "httpPutResponseHopLimit": .number(1...64), "httpTokens": .oneOf(["required", "optional"]),
        ]),
        "instanceProtection": .any, "maxInstanceLifetime": lifetime, "maxPrice": price, "mixedInstancesPolicy": mix,
        "rootVolumeEncryption": .any, "rootVolumeEncryptionKey": key, "rootVolumeIops": .any,
        "rootVolumeOptimization": .any, "rootVolumeThroughput": .any,
        "rootVolumeType": .oneOf(solidStateTypes + ["standard"]), "suspendProcesses": .each(process),
        "tenancy": .oneOf(["default", "dedicated"]), "volumes": .each(volume), "warmPool": warmPool,
    ]

    private static let solidStateTypes = ["gp3", "gp2", "io1", "io2"]
    private static let securityGroup = form("a security group", example: "sg-0123456789abcdef0") { text in
        AWSNames.isID(text, of: "sg")
    }
    private static let policy = arn("a policy", "iam::123456789012", "policy/")
    private static let key = arn("a key", "kms:us-east-1:123456789012", "key/")
    private static let serviceAccount = fields([
        "aws": fields(["inlinePolicy": statements, "policyARNs": .each(policy)]),
        "name": form("the name of a service account", example: "my-app") { DNSName.isSubdomain($0) },
        "namespace": form("a namespace, or a pattern for some", example: "team-*") {
            DNSName.isLabel($0.replacing("*", with: "a"))
        },
    ])
    private static let loadBalancer = fields([
        "loadBalancerName": .any,
        "targetGroupArn": arn("a target group", "elasticloadbalancing:us-east-1:123456789012", "targetgroup/"),
    ])
    private static let discovery = fields([
        "additionalAudiences": .each(
            form("an audience", example: "sts.amazonaws.com") { $0.count <= 255 && FlagRule.consists($0, of: "-._:/") }
        ),
        "discoveryStore": form("a folder in S3", example: "s3://BUCKET/CLUSTER") { DiscoveryLocation($0) != nil },
        "enableAWSOIDCProvider": .any,
    ])
    private static let lifetime = form("0 or from 1 to 365 days", example: "168h") { text in
        CloudSettings.seconds(in: text).map { $0 == 0 || (86_400...31_536_000).contains($0) } == true
    }
    private static let price = form("a price of more than 0.001 dollars an hour", example: "0.1") { text in
        text.allSatisfy { $0.isNumber || $0 == "." } && (Double(text) ?? 0) > 0.001
    }
    private static let mix = fields([
        "instances": .any, "onDemandAboveBase": .number(0...100), "onDemandBase": .number(0...1000),
        "onDemandAllocationStrategy": .oneOf(["prioritized", "lowest-price"]), "spotInstancePools": .number(1...20),
        "spotAllocationStrategy": .oneOf([
            "lowest-price", "capacity-optimized", "capacity-optimized-prioritized", "price-capacity-optimized",
        ]),
    ])
    private static let process = oneOf([
        "AZRebalance", "AddToLoadBalancer", "AlarmNotification", "HealthCheck", "InstanceRefresh", "Launch",
        "ReplaceUnhealthy", "ScheduledActions", "Terminate",
    ])
    private static let volume = fields([
        "deleteOnTermination": .any, "device": .form("a device", example: "/dev/xvdd") { $0.hasPrefix("/dev/") },
        "encrypted": .any, "iops": .any, "key": key, "size": .number(1...16_384), "throughput": .any,
        "type": .oneOf(solidStateTypes + ["st1", "sc1", "standard"]),
    ])
    private static let warmPool = fields([
        "enableLifecycleHook": .any, "maxSize": .number(0...1000), "minSize": .number(0...1000),
    ])
    private static let statements = form(
        "a list of policy statements in JSON",
        example: #"[{"Effect": "Allow", "Action": ["s3:GetObject"], "Resource": ["*"]}]"#
    ) { text in
        (try? JSONValue(parsing: Array(text.utf8)))?.array?.allSatisfy {
            ["Allow", "Deny"].contains($0["Effect"]?.string ?? "") && ($0["Action"] ?? $0["NotAction"]) != nil
                && ($0["Resource"] ?? $0["NotResource"]) != nil
        } == true
    }

    private static func byRole(_ rule: Self) -> Self {
        .fields(["bastion": rule, "control-plane": rule, "master": rule, "node": rule])
    }

    private static func arn(_ noun: String, _ owner: String, _ type: String) -> Self {
        .form("the ARN of \(noun)", example: "arn:aws:\(owner):\(type)…") { text in
            text.hasPrefix("arn:") && text.split(separator: ":").last?.hasPrefix(type) == true
        }
    }
}
