// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension AWSModel {
    var roles: [any AWSResource] {
        [InstanceRole.controlPlane, .node].flatMap { role -> [any AWSResource] in
            let name = names.role(role)
            return [
                IAMRole(name: name, policy: policy(of: role), tags: tags(name).adding([AWSAccount.regionTag: region])),
                InstanceProfile(name: name, role: name),
            ]
        }
    }

    /// Workers may use the state store, and nothing else.
    private func policy(of role: InstanceRole) -> JSONValue {
        var policy = declaration.storePolicies[role] ?? [:]
        guard role == .controlPlane else { return policy }
        let own: JSONValue = ["StringEquals": ["aws:ResourceTag/\(AWSNames.clusterTag)": .string(cluster.name)]]
        let statements: [JSONValue] = [
            ["Effect": "Allow", "Action": ["ec2:DescribeInstances", "ec2:DescribeVolumes"], "Resource": ["*"]],
            [
                "Effect": "Allow", "Action": ["ec2:AttachVolume", "ec2:ModifyInstanceAttribute"], "Resource": ["*"],
                "Condition": own,
            ],
            [
                "Effect": "Allow", "Action": ["secretsmanager:GetSecretValue"],
                "Resource": ["arn:aws:secretsmanager:\(region):*:secret:\(names.keys)-??????"],
            ],
        ]
        // S3 admits that an object is missing only to those who may list, and a read has no prefix to check.
        let store = (policy["Statement"]?.array ?? []).map { statement -> JSONValue in
            guard let prefixes = statement["Condition"]?["StringLike"] else { return statement }
            var statement = statement
            statement["Condition"] = ["StringLikeIfExists": prefixes]
            return statement
        }
        policy["Statement"] = .array(store + statements)
        return policy
    }
}
