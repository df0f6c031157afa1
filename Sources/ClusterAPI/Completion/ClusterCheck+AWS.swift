// SPDX-License-Identifier: Apache-2.0
import Core

extension Cluster {
    /// Whether autoscaling groups of AWS launch the machines.
    public var isAWS: Bool { spec.cloudProvider == CloudCatalog.aws.name }

    /// The region of a cluster on AWS.
    package var awsRegion: String? { spec.subnets.first.flatMap { AWSNames.region(ofZone: $0.zone) } }

    /// The fields of a group that have no effect in this cluster's cloud.
    func unsupportedFields(of group: InstanceGroup) -> [SpecProblem] {
        guard !isAWS else { return reworded(group.written.problems) }
        let stated = [
            ("machineType", group.spec.machineType != nil), ("rootVolumeSize", group.spec.rootVolumeSize != nil),
        ]
        let remedy = "remove it, the local cloud has no equivalent"
        let refused = stated.filter(\.1).map { SpecProblem(SpecPath("spec", $0.0), "is not supported", remedy: remedy) }
        return reworded(group.written.problems + refused)
    }

    /// Fields are decoded before the cloud is known, so their remedies speak of the local one.
    func reworded(_ problems: [SpecProblem]) -> [SpecProblem] {
        problems.map { problem in
            guard isAWS || isMetal, problem.remedy?.contains("local cloud") == true else { return problem }
            let place = isAWS ? "AWS yet" : "bare metal"
            return SpecProblem(problem.path, problem.message, remedy: "remove it, it has no effect on \(place)")
        }
    }

    fileprivate func problems(ofTags tags: [String: String]) -> [SpecProblem] {
        tags.sorted { $0.key < $1.key }.compactMap { key, value in
            let path = SpecPath("spec", "cloudLabels").key(key)
            let prefixes = ["aws:", "k8s.io/role/", "k8s.io/etcd/", "kubernetes.io/cluster/", "kopslite.io/"]
            if ["Name", AWSNames.clusterTag, AWSNames.groupTag].contains(key) || prefixes.contains(where: key.hasPrefix)
            {
                return SpecProblem(path, "is a reserved tag", remedy: "use another key")
            }
            guard !(1...128).contains(key.count) || value.count > 256 else { return nil }
            return SpecProblem(path, "is not a tag", remedy: "use up to 128 characters, and 256 for the value")
        }
    }
}

extension ClusterSpec {
    /// As in kops, the subnet is the second eighth of the network.
    mutating func completeAWSSubnet() {
        guard !subnets.isEmpty else { return }
        subnets[0].cidr = subnets[0].cidr ?? networkCIDR?.subnet(addingBits: 3, number: 1)
    }
}

extension InstanceGroupSpec {
    /// The newest Debian 12, from the account of Debian's cloud team.
    private static let standardAWSImage = "136693071363/debian-12-amd64-*"

    mutating func completeForAWS() {
        image = image ?? Self.standardAWSImage
        machineType = machineType ?? "t3.medium"
        rootVolumeSize = rootVolumeSize ?? (role.role == .controlPlane ? 64 : 128)
    }
}

extension ClusterCheck {
    /// What AWS does not allow, and what is not built for it.
    func awsProblems() -> [SpecProblem] {
        guard cluster.isAWS else { return [] }
        var problems = cluster.problems(ofTags: cluster.spec.cloudLabels)
        func refuse(_ path: SpecPath, _ message: String, _ remedy: String) {
            problems.append(SpecProblem(path, message, remedy: remedy))
        }
        if AWSNames(cluster.metadata.name).role(.controlPlane).count > 64 {
            refuse(SpecPath("metadata", "name"), "is too long for the name of an IAM role", "use up to 56 characters")
        }
        if let network = full.networkCIDR, !(16...25).contains(network.prefix) {
            refuse(SpecPath("spec", "networkCIDR"), "\(network) cannot be a VPC", "use a prefix length from 16 to 25")
        }
        let subnets = SpecPath("spec", "subnets")
        if let cidr = cluster.spec.subnets.first?.cidr, cidr.prefix > 28 {
            refuse(subnets.index(0).key("cidr"), "\(cidr) is too small", "use a prefix length of 28 or less")
        }
        if cluster.spec.subnets.count > 1 {
            refuse(subnets.index(1), "pods cannot reach another subnet on AWS yet", "use one zone with one subnet")
        }
        if full.etcdClusters.contains(where: { $0.etcdMembers.count > 1 }) {
            refuse(
                SpecPath("spec", "etcdClusters"),
                "several control planes need a load balancer, which is not supported on AWS yet",
                "use one control-plane machine"
            )
        }
        return problems
    }

    static func awsProblem(ofSource source: String, at path: SpecPath) -> SpecProblem? {
        guard IPv4CIDR(source) == nil else { return nil }
        return SpecProblem(path, "\"\(source)\" is not an IPv4 network", remedy: "use one such as 192.0.2.0/24")
    }
}

extension GroupCheck {
    func awsProblems() -> [SpecProblem] {
        var problems = cluster.problems(ofTags: group.spec.cloudLabels)
        if let image = group.spec.image, !image.hasPrefix("ami-"), image.split(separator: "/", maxSplits: 1).count < 2 {
            let remedy = "use an ID such as ami-0123456789abcdef0, or OWNER/NAME"
            problems.append(SpecProblem(SpecPath("spec", "image"), "\"\(image)\" is not an image", remedy: remedy))
        }
        if let size = group.spec.rootVolumeSize, !(8...16_384).contains(size) {
            problems.append(
                SpecProblem(SpecPath("spec", "rootVolumeSize"), "must be between 8 and 16384 GiB, found \(size)")
            )
        }
        return problems
    }
}
