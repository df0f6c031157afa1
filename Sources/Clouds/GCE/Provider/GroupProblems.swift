// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
import Core
import GCEMachine

/// What GCE does not allow an instance group.
extension GCEProvider {
    /// The projects of Google's public images on which nodeup cannot run.
    private static let otherMakers: Set<Substring> = [
        "almalinux-cloud", "centos-cloud", "cos-cloud", "fedora-cloud", "fedora-coreos-cloud", "opensuse-cloud",
        "oracle-linux-cloud", "rhel-cloud", "rhel-sap-cloud", "rocky-linux-cloud", "suse-cloud", "suse-sap-cloud",
        "windows-cloud",
    ]

    package func problems(in check: GroupCheck) -> [SpecProblem] {
        let name = check.group.metadata.name
        let cluster = check.cluster.spec
        let group = check.group.completed(in: check.cluster, by: self).spec
        var problems =
            labelProblems(group.cloudLabels) + zoneProblems(of: group) + launchProblems(of: group, in: cluster)
        problems += diskProblems(of: group, named: name, in: cluster)
        if name.count > 54 || name.first?.isLetter != true {
            let remedy = "use up to 54 characters, starting with a letter"
            problems.append(
                SpecProblem(SpecPath("metadata", "name"), "cannot be the name of a group on GCE", remedy: remedy)
            )
        }
        return problems
    }

    private func zoneProblems(of group: InstanceGroupSpec) -> [SpecProblem] {
        let path = Self.spec.key("zones")
        if group.zones.isEmpty {
            return [SpecProblem(path, "is empty", remedy: "name the zones of the group's machines")]
        }
        if Set(group.zones).count < group.zones.count { return [SpecProblem(path, "has a zone twice")] }
        if group.role.role == .controlPlane, group.zones.count > 1 {
            return [SpecProblem(path, "are several, but etcd's disks are in one", remedy: "name one zone")]
        }
        return group.zones.enumerated().filter { !hasZone($1) }.map { unknownZone($1, at: path.index($0)) }
    }

    private func launchProblems(of group: InstanceGroupSpec, in cluster: ClusterSpec) -> [SpecProblem] {
        let isScript = cluster.cloudSettings.usesStartupScript
        let image = group.image ?? ""
        let maker = Image.path(of: image, in: "p")?.split(separator: "/")[1] ?? ""
        let type = group.machineType ?? ""
        let isSpot = group.cloudSettings.text("gcpProvisioningModel") == "SPOT"
        let unset = "remove it, or the cluster's spec.cloudConfig.gceUseStartupScript"
        let rules: [(field: String, isBroken: Bool, message: String, remedy: String)] = [
            (
                "image", Image.path(of: image, in: "p") == nil, "\"\(image)\" is not an image",
                "use PROJECT/NAME, PROJECT/family/FAMILY, or the name of one of your own"
            ),
            (
                "image", maker == "debian-cloud" && !isScript, "has no cloud-init",
                "set the cluster's spec.cloudConfig.gceUseStartupScript"
            ),
            (
                "image", Self.otherMakers.contains(maker), "is neither Debian nor Ubuntu, which nodeup needs",
                "use an image of Ubuntu, which has cloud-init too"
            ),
            (
                "machineType", !Self.isName(type, upTo: 63), "\"\(type)\" is not a machine type",
                "use one such as e2-medium"
            ),
            (
                "rootVolumeSize", !(10...65_536).contains(group.rootVolumeSize ?? 10),
                "must be between 10 and 65536 GiB", "choose such a size"
            ),
            (
                "gcpProvisioningModel", isSpot && group.role.role == .controlPlane,
                "lets GCE stop control planes without regard to etcd's quorum", "use STANDARD"
            ),
            ("additionalUserData", isScript && !group.additionalUserData.isEmpty, "needs cloud-init", unset),
            ("compressUserData", isScript && group.compressUserData == true, "needs cloud-init", unset),
        ]
        return rules.filter(\.isBroken).map { SpecProblem(Self.spec.key($0.field), $0.message, remedy: $0.remedy) }
    }

    /// A control plane that cannot attach etcd's disks would only show after its predecessor is gone.
    private func diskProblems(of group: InstanceGroupSpec, named name: String, in cluster: ClusterSpec) -> [SpecProblem]
    {
        let type = group.machineType ?? ""
        let possible = MachineSeries(of: group.machineType).diskTypes
        let members = cluster.etcdClusters.flatMap(\.etcdMembers).filter { $0.instanceGroup == name }
        let choices = possible.joined(separator: " or ")
        var problems: [SpecProblem] = []
        if !possible.contains(group.rootDiskType) {
            problems.append(
                SpecProblem(
                    Self.spec.key("rootVolumeType"),
                    "\(type) cannot have a disk of \(group.rootDiskType)",
                    remedy: "use \(choices)"
                )
            )
        }
        if let member = members.first(where: { !possible.contains($0.diskType) }) {
            let remedy =
                "use another machine type, or in a new cluster set the members' volumeType to \(choices) (--etcd-storage-type)"
            problems.append(
                SpecProblem(
                    Self.spec.key("machineType"),
                    "\(type) cannot attach etcd's disks of \(member.diskType)",
                    remedy: remedy
                )
            )
        }
        return problems
    }
}
