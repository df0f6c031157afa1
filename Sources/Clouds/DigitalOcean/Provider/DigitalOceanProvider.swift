// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
import Core

/// DigitalOcean, where an update launches the machines.
package struct DigitalOceanProvider: TicketProvider {
    private static let image = "ubuntu-24-04-x64"

    package let name = "digitalocean"
    package let title = "DigitalOcean"
    package let facts = CloudFacts(
        launch: .byName,
        apiAddress: .perMachine,
        podRouting: .tunnel,
        keys: .joinDocument,
        metadataAnswersPods: true
    )
    /// No two VPCs of an account may overlap, and DigitalOcean uses much of 10.0.0.0/8 itself.
    package let defaults = CloudDefaults(
        zones: ["nyc1"],
        networkCIDR: IPv4CIDR("172.16.0.0/20"),
        etcdVolumeSize: 20,
        image: image,
        imageOfNewGroups: image
    )
    package let support = FieldSupport(
        features: [.machineTypes, .firewall, .sshKey, .loadBalancer, .dnsZone, .balancerNames, .existingNetwork],
        cluster: ["cloudConfig": .fields(["csiDriver": .any, "manageStorageClasses": .any])],
        remedy: "remove it, it has no effect on DigitalOcean yet"
    )

    package init() {}

    package func hasZone(_ zone: String) -> Bool { region(ofZone: zone) != nil }

    /// A region is its own only zone.
    package func region(ofZone zone: String) -> String? { zone.wholeMatch(of: /[a-z]{3}[0-9]/) == nil ? nil : zone }

    package func complete(_ spec: inout InstanceGroupSpec) {
        spec.image = spec.image ?? Self.image
        spec.machineType = spec.machineType ?? "s-2vcpu-4gb"
    }

    package func problems(in check: ClusterCheck) -> [SpecProblem] {
        let spec = check.full
        let top = SpecPath("spec")
        var problems = commonProblems(in: check)
        if let other = spec.subnets.firstIndex(where: { $0.zone != spec.subnets[0].zone }) {
            problems.append(
                SpecProblem(
                    top.key("subnets").index(other).key("zone"),
                    "a cluster on DigitalOcean is in one region",
                    remedy: "use \(spec.subnets[0].zone)"
                )
            )
        }
        for number in spec.subnets.indices where spec.subnets[number].id != nil {
            problems.append(
                SpecProblem.unsupported(
                    top.key("subnets").index(number).key("id"),
                    "is not supported, since a VPC has no subnets",
                    remedy: "remove it"
                )
            )
        }
        if !(16...28).contains(spec.networkCIDR?.prefix ?? 20) {
            problems.append(
                SpecProblem(top.key("networkCIDR"), "cannot be a VPC", remedy: "use a prefix length from 16 to 28")
            )
        }
        return problems
    }

    package func problems(in check: GroupCheck) -> [SpecProblem] { [] }

    /// kops ignores these fields in this cloud too.
    package func warnings(in check: ClusterCheck) -> [SpecProblem] {
        var warnings: [SpecProblem] = []
        if !check.cluster.spec.cloudLabels.isEmpty || check.groups.contains(where: { !$0.spec.cloudLabels.isEmpty }) {
            let message = "has no effect on DigitalOcean, in the cluster or in a group"
            warnings.append(SpecProblem(SpecPath("spec", "cloudLabels"), message, remedy: "use nodeLabels"))
        }
        for group in check.groups where group.spec.rootVolumeSize != nil {
            let message = "has no effect on DigitalOcean, in the group \(group.metadata.name)"
            let remedy = "remove it, and choose a machineType with a disk of that size"
            warnings.append(SpecProblem(SpecPath("spec", "rootVolumeSize"), message, remedy: remedy))
        }
        return warnings
    }

    package func cloud(in context: CloudContext) -> any Cloud { DigitalOceanCloud(context: context) }
}
