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
        var stated = group.spec.awsSettings
        stated.values["machineType"] = group.spec.machineType.map(JSONValue.string)
        stated.values["rootVolumeSize"] = group.spec.rootVolumeSize.map(JSONValue.int)
        return reworded(group.written.problems + stated.refusals(at: SpecPath("spec")))
    }

    /// Fields are decoded before the cloud is known, so their remedies speak of the local one.
    func reworded(_ problems: [SpecProblem]) -> [SpecProblem] {
        problems.map { problem in
            guard isAWS || isMetal, problem.remedy?.contains("local cloud") == true else { return problem }
            let place = isAWS ? "AWS yet" : "bare metal"
            return SpecProblem(problem.path, problem.message, remedy: "remove it, it has no effect on \(place)")
        }
    }
}

extension InstanceGroupSpec {
    /// The newest Debian 12, from the account of Debian's cloud team.
    ///
    /// Another value would replace the machines of every group that names no image.
    private static let standardAWSImage = "136693071363/debian-12-amd64-*"

    mutating func completeForAWS() {
        image = image ?? Self.standardAWSImage
        machineType = machineType ?? (role.isBastion ? "t3.micro" : "t3.medium")
        rootVolumeSize = rootVolumeSize ?? (role.isBastion ? 32 : role.role == .controlPlane ? 64 : 128)
    }
}

extension ClusterCheck {
    /// What AWS does not allow, and what is not built for it.
    func awsProblems() -> [SpecProblem] {
        guard cluster.isAWS else { return [] }
        var problems = TagRules.problems(of: full)
        func refuse(_ path: SpecPath, _ message: String, _ remedy: String) {
            problems.append(SpecProblem(path, message, remedy: remedy))
        }
        if AWSNames(cluster.metadata.name).ownershipTag.count > 128 {
            refuse(SpecPath("metadata", "name"), "is too long for the key of a tag", "use up to 106 characters")
        }
        // An existing VPC may have several networks, which networkCIDR then spans.
        let shortest = full.networkID == nil ? 16 : 8
        if let network = full.networkCIDR, !(shortest...25).contains(network.prefix) {
            let remedy = "use a prefix length from \(shortest) to 25"
            refuse(SpecPath("spec", "networkCIDR"), "\(network) cannot be a VPC", remedy)
        }
        return problems + additionalNetworkProblems() + awsSubnetProblems() + routeProblems() + awsAccessProblems()
    }

    static func awsProblem(ofSource source: String, at path: SpecPath) -> SpecProblem? {
        guard IPv4CIDR(source) == nil, !IPv6Network.isCanonical(source), !AWSNames.isID(source, of: "pl") else {
            return nil
        }
        let remedy = "use one such as 192.0.2.0/24, 2001:db8::/32 in its shortest form, or pl-0123456789abcdef0"
        return SpecProblem(path, "\"\(source)\" is not a network or a prefix list", remedy: remedy)
    }
}

extension GroupCheck {
    func awsProblems() -> [SpecProblem] {
        var problems = TagRules.problems(of: group.spec, in: cluster.spec)
        if let image = group.spec.image, !image.hasPrefix("ami-"), image.split(separator: "/", maxSplits: 1).count < 2 {
            let remedy = "use an ID such as ami-0123456789abcdef0, or OWNER/NAME"
            problems.append(SpecProblem(SpecPath("spec", "image"), "\"\(image)\" is not an image", remedy: remedy))
        }
        // EC2 takes 128 characters, but Terraform only 125.
        let template = AWSNames(cluster.metadata.name).group(group.metadata.name, role: group.spec.role.role)
        if template.count > 125 {
            let message = "gives its launch template a name of \(template.count) characters, but 125 is the limit"
            problems.append(
                SpecProblem(SpecPath("metadata", "name"), message, remedy: "shorten it, or the cluster's name")
            )
        }
        if let size = group.spec.rootVolumeSize, !(8...16_384).contains(size) {
            problems.append(
                SpecProblem(SpecPath("spec", "rootVolumeSize"), "must be between 8 and 16384 GiB, found \(size)")
            )
        }
        return problems
    }
}
