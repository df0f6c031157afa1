// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

extension Cluster {
    var awsRegion: String? { AWSProvider().region(of: spec) }
}

extension ClusterCheck {
    /// What AWS does not allow, and what is not built for it.
    func awsProblems() -> [SpecProblem] {
        var problems =
            accessSources.compactMap { Self.awsProblem(ofSource: $0, at: $1) }
            + TagRules.problems(of: full, named: cluster.metadata.name)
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
        return SpecProblem(path, value: source, isNot: "a network or a prefix list", remedy: remedy)
    }
}

extension GroupCheck {
    func awsProblems() -> [SpecProblem] {
        var problems = TagRules.problems(of: group.spec, in: cluster.spec, named: cluster.metadata.name)
        if let image = group.spec.image, ImageReference(image) == nil {
            let remedy = "use an ID such as ami-0123456789abcdef0, NAME, OWNER/NAME or ssm:PARAMETER"
            problems.append(SpecProblem(SpecPath("spec", "image"), value: image, isNot: "an image", remedy: remedy))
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
                SpecProblem(SpecPath("spec", "rootVolumeSize"), mustBe: "between 8 and 16384 GiB", found: "\(size)")
            )
        }
        return problems
    }
}
