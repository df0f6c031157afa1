// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore

/// Turns a cluster into its objects on AWS, whichever target then creates them.
///
/// - Source: the names and tags of kops `pkg/model/awsmodel`.
struct AWSModel {
    let declaration: AWSDeclaration
    let images: [String: AWSOffers.Image]
    let region: String
    let target: AWSTarget

    private static let userDataLimit = 16384
    private static let roles = [InstanceRole.controlPlane, .node]

    private var cluster: ResolvedCluster { declaration.cluster }
    private var spec: ClusterSpec { cluster.cluster.spec }
    private var names: AWSNames { AWSNames(cluster.name) }
    private var subnetName: String { "\(spec.subnets[0].name).\(cluster.name)" }

    /// Everything but the ``secret``, which must stay out of templates.
    func resources() throws -> [any AWSResource] {
        try network + Self.roles.flatMap(access) + volumes + cluster.groups.flatMap(machines)
    }

    var secret: KeySecret {
        let summary = declaration.keys.map { "\($0.controlPlane), \($0.node)" } ?? "new keys"
        return KeySecret(name: names.keys, summary: summary, tags: tags(names.keys), keys: declaration.keys)
    }

    private func tags(_ name: String) -> Tags {
        Tags(spec.cloudLabels).adding([
            "Name": name, AWSNames.clusterTag: cluster.name, "kubernetes.io/cluster/\(cluster.name)": "owned",
        ])
    }

    private var network: [any AWSResource] {
        let (name, subnet) = (cluster.name, spec.subnets[0])
        return [
            VPC(name: name, cidr: "\(cluster.networkCIDR)", tags: tags(name).adding([VPC.targetTag: target.name])),
            Subnet(
                name: subnetName,
                vpc: name,
                zone: subnet.zone,
                cidr: "\(subnet.cidr ?? cluster.networkCIDR)",
                tags: tags(subnetName).adding(["SubnetType": "Public"])
            ),
            InternetGateway(name: name, vpc: name, tags: tags(name)),
            RouteTable(
                name: name,
                vpc: name,
                gateway: name,
                subnet: subnetName,
                tags: tags(name).adding(["kubernetes.io/kops/role": "public"])
            ),
        ]
    }

    private func access(of role: InstanceRole) -> [any AWSResource] {
        let name = names.role(role)
        return [
            SecurityGroup(name: name, vpc: cluster.name, tags: tags(name)),
            Ingress(name: name, rules: rules(for: role)),
            IAMRole(name: name, policy: policy(of: role), tags: tags(name).adding([AWSAccount.regionTag: region])),
            InstanceProfile(name: name, role: name),
        ]
    }

    /// Workers and pods reach everything but etcd; pods keep their own addresses, which belong to no security group.
    private func rules(for role: InstanceRole) -> Set<Ingress.Rule> {
        func tcp(_ from: Int, _ to: Int, _ source: Ingress.Rule.Source) -> Ingress.Rule {
            Ingress.Rule(transport: "tcp", from: from, to: to, source: source)
        }
        let workloads: [Ingress.Rule.Source] = [.group(names.role(.node)), .network(cluster.network.podCIDR)]
        var rules = spec.sshAccess.map { tcp(22, 22, .network($0)) }
        rules.append(Ingress.Rule(transport: "-1", source: .group(names.role(.controlPlane))))
        guard role == .controlPlane else {
            return Set(rules + workloads.map { Ingress.Rule(transport: "-1", source: $0) })
        }
        rules += spec.kubernetesApiAccess.map { tcp(cluster.network.apiPort, cluster.network.apiPort, .network($0)) }
        for source in workloads {
            rules += [tcp(1, 2378, source), tcp(2384, 65535, source)]
            rules.append(Ingress.Rule(transport: "udp", from: 1, to: 65535, source: source))
        }
        return Set(rules)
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

    private var volumes: [any AWSResource] {
        spec.etcdClusters.flatMap { etcd in
            etcd.etcdMembers.map { member -> any AWSResource in
                let name = "\(member.name).etcd-\(etcd.name).\(cluster.name)"
                let members = etcd.etcdMembers.map(\.name).joined(separator: ",")
                let own = [
                    EtcdClusterConfig.volumeLabel(of: etcd.name): "\(member.name)/\(members)",
                    AWSNames.controlPlaneTag: "1", AWSNames.groupTag: member.instanceGroup,
                ]
                let size = member.volumeSize ?? Cluster.standardVolumeSize
                return EBSVolume(name: name, zone: spec.subnets[0].zone, size: size, tags: tags(name).adding(own))
            }
        }
    }

    private func machines(of group: InstanceGroup) throws -> [any AWSResource] {
        let role = group.spec.role.role
        let name = names.group(group.metadata.name, role: role)
        let userData = Array(declaration.userData[group.metadata.name, default: ""].utf8)
        guard userData.count <= Self.userDataLimit else {
            throw Failure(
                .permanent,
                code: "user-data-too-large",
                "InstanceGroup \(group.metadata.name): spec.additionalUserData: the user-data would have \(userData.count)"
                    + " bytes, but AWS allows \(Self.userDataLimit)",
                hint: "move files to spec.fileAssets"
            )
        }
        let own = [
            role == .controlPlane ? AWSNames.controlPlaneTag : "k8s.io/role/node": "1",
            AWSNames.groupTag: group.metadata.name,
        ]
        let tags = tags(name).adding(group.spec.cloudLabels).adding(own)
        let image = images[group.spec.image ?? ""]
        return [
            LaunchTemplate(
                name: name,
                image: image?.id ?? "",
                instanceType: group.spec.machineType ?? "",
                rootDevice: image?.rootDevice ?? "",
                rootSize: group.spec.rootVolumeSize ?? 0,
                profile: names.role(role),
                securityGroup: names.role(role),
                userData: userData,
                tags: tags
            ),
            AutoscalingGroup(
                name: name,
                minSize: group.spec.minSize ?? 0,
                maxSize: group.spec.maxSize ?? 0,
                template: name,
                subnet: subnetName,
                tags: tags
            ),
        ]
    }
}
