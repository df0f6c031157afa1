// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension AWSModel {
    private static let userDataLimit = 16384

    var volumes: [any AWSResource] {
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

    func machines(of group: InstanceGroup) throws -> [any AWSResource] {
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
                tags: tags.adding(TemplateTag.tags(for: declaration.template(of: group, images: images)))
            ),
        ]
    }
}
