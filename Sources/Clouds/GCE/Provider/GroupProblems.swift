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
        let at = { (field: String) in Self.spec.key(field) }
        let rules: [(isBroken: Bool, problem: SpecProblem)] = [
            (
                Image.path(of: image, in: "p") == nil,
                SpecProblem(
                    at("image"),
                    value: image,
                    isNot: "an image",
                    remedy: "use PROJECT/NAME, PROJECT/family/FAMILY, or the name of one of your own"
                )
            ),
            (
                maker == "debian-cloud" && !isScript,
                SpecProblem(
                    at("image"),
                    "has no cloud-init",
                    remedy: "set the cluster's spec.cloudConfig.gceUseStartupScript"
                )
            ),
            (
                Self.otherMakers.contains(maker),
                SpecProblem(
                    at("image"),
                    "is neither Debian nor Ubuntu, which nodeup needs",
                    remedy: "use an image of Ubuntu, which has cloud-init too"
                )
            ),
            (
                !Self.isName(type, upTo: 63),
                SpecProblem(
                    at("machineType"),
                    value: type,
                    isNot: "a machine type",
                    remedy: "use one such as e2-medium"
                )
            ),
            (
                !(10...65_536).contains(group.rootVolumeSize ?? 10),
                SpecProblem(at("rootVolumeSize"), mustBe: "between 10 and 65536 GiB", remedy: "choose such a size")
            ),
            (
                isSpot && group.role.role == .controlPlane,
                SpecProblem(
                    at("gcpProvisioningModel"),
                    "lets GCE stop control planes without regard to etcd's quorum",
                    remedy: "use STANDARD"
                )
            ),
            (
                isScript && !group.additionalUserData.isEmpty,
                SpecProblem(at("additionalUserData"), "needs cloud-init", remedy: unset)
            ),
            (
                isScript && group.compressUserData == true,
                SpecProblem(at("compressUserData"), "needs cloud-init", remedy: unset)
            ),
        ]
        return rules.filter(\.isBroken).map(\.problem)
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
