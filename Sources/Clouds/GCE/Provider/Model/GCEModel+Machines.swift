// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import ClusterAPI
import Core
import GCEMachine

extension GCEModel {
    private static let userDataLimit = 262_144

    /// etcd's disks, whose labels tell a control plane which are its own and who the other members are.
    var disks: [Resource] {
        spec.etcdClusters.flatMap { etcd in
            etcd.etcdMembers.map { member in
                let members = etcd.etcdMembers.map(\.name).joined(separator: ",")
                let own = [
                    GCENames.label(ofEtcd: etcd.name): GCENames.escaped("\(member.name)/\(members)"),
                    GCENames.label(of: "master"): "master", GCENames.groupLabel: member.instanceGroup,
                ]
                return Disk.declared(
                    // A name has to start with a letter.
                    names.suffixed("\(member.name.first?.isLetter == true ? "" : "d")\(member.name)-etcd-\(etcd.name)"),
                    [
                        "zone": .text(
                            cluster.groups.first { $0.metadata.name == member.instanceGroup }?.spec.zones.first ?? ""
                        ),
                        "type": .text(member.diskType),
                        "size": .number(member.volumeSize ?? 0), "labels": labels(own),
                    ]
                )
            }
        }
    }

    func machines(of group: InstanceGroup) throws -> [Resource] {
        let name = group.metadata.name
        let template = try template(of: group)
        return [template]
            + sizes.sizes(of: group).map { zone, size, isNew in
                var manager = InstanceGroupManager.declared(
                    names.manager(of: name, in: zone),
                    [
                        "zone": .text(zone), "base_instance_name": .text(name),
                        "version.instance_template": .reference(template.reference),
                        "update_policy.type": .text("OPPORTUNISTIC"), "update_policy.minimal_action": .text("REPLACE"),
                        "list_managed_instances_results": .text("PAGINATED"),
                    ]
                )
                // A size that is within the group's limits is left to whoever scales it.
                if isNew || context.target.feature != nil { manager.attributes["target_size"] = .number(size) }
                return manager
            }
    }

    /// Our pod networks use a tunnel, and organisations often forbid forwarding; what the operator shapes may need it.
    private var mayRoutePods: Bool {
        spec.networking?.cni != nil
            || spec.addonOverrides.contains { $0.name.replacing("-", with: "") == cluster.network.podNetwork }
    }

    /// What cluster-autoscaler knows of a group that has no machine.
    ///
    /// - Source: cluster-autoscaler's `cloudprovider/gce/templates.go`, which needs a `=` in every taint.
    private func autoscalerHints(of group: InstanceGroup) -> String {
        let labels = group.spec.nodeLabels.sorted(by: <).map { "\($0)=\($1)" }
        let taints = group.spec.taints.map { $0.contains("=") ? $0 : $0.replacing(":", with: "=:") }
        let lists = [("node_labels", labels), ("node_taints", taints)].filter { !$1.isEmpty }.map {
            ";\($0)=\($1.joined(separator: ","))"
        }
        let architecture = cluster.rules.declaredArchitecture(of: group)
        return "AUTOSCALER_ENV_VARS: os_distribution=ubuntu;arch=\(architecture);os=linux" + lists.joined()
    }

    private func template(of group: InstanceGroup) throws -> Resource {
        let role = group.spec.role.role
        let settings = group.spec.cloudSettings
        var own = [GCENames.groupLabel: group.metadata.name]
        for word in Self.words(for: role) { own[GCENames.label(of: word)] = word }
        let labels = labels(own, of: group.metadata.name)
        let isSpot = settings.text("gcpProvisioningModel") == "SPOT"
        // The scopes keep a worker from the keys even if it shares its service account with the control plane.
        let scopes =
            role == .controlPlane ? ["cloud-platform"] : ["devstorage.read_write", "logging.write", "monitoring.write"]
        var template = InstanceTemplate.declared(
            names.suffixed(group.metadata.name),
            [
                "instance_description": .text(names.mark), "machine_type": .text(group.spec.machineType ?? ""),
                "can_ip_forward": .flag(mayRoutePods),
                "labels": labels, "tags": tags(of: role), "metadata": .map(try metadata(of: group)),
                "disk.boot": .flag(true), "disk.auto_delete": .flag(true),
                "disk.source_image": .text(images[group.spec.image ?? ""]?.path ?? ""),
                "disk.disk_size_gb": .number(group.spec.rootVolumeSize ?? 0),
                "disk.disk_type": .text(group.spec.rootDiskType),
                "disk.labels": labels, "network_interface.subnetwork": subnetwork,
                "network_interface.access_config": .blocks(
                    spec.hasPublicAddress(group) ? [["network_tier": .text("PREMIUM")]] : []
                ),
                "scheduling.provisioning_model": .text(isSpot ? "SPOT" : "STANDARD"),
                "scheduling.preemptible": .flag(isSpot),
                "scheduling.automatic_restart": .flag(!isSpot),
                "scheduling.on_host_maintenance": .text(
                    isSpot || !MachineSeries(of: group.spec.machineType).canMigrate ? "TERMINATE" : "MIGRATE"
                ),
                "service_account.email": account(of: role),
                "service_account.scopes": .texts(scopes.map { "https://www.googleapis.com/auth/\($0)" }),
            ]
        )
        if isSpot { template.attributes["scheduling.instance_termination_action"] = .text("STOP") }
        return template
    }

    private func metadata(of group: InstanceGroup) throws -> [String: AttributeValue] {
        let userData = launch.userData[group.metadata.name, default: ""]
        guard userData.utf8.count <= Self.userDataLimit else {
            let reason = "the user-data would have \(userData.utf8.count) bytes, but GCE allows \(Self.userDataLimit)"
            throw group.refusal(of: "additionalUserData", reason, hint: "move files to spec.fileAssets")
        }
        let digest = try JSONValue.object(launch.digest(of: group, images: images).parts.mapValues(JSONValue.string))
            .encoded(pretty: false)
        var metadata: [String: AttributeValue] = [
            "cluster-name": .text(cluster.name), InstanceTemplate.groupKey: .text(group.metadata.name),
            InstanceTemplate.launchKey: launch.unknown.contains(.keys)
                ? .pending : .text(String(decoding: digest, as: UTF8.self)),
            spec.cloudSettings.usesStartupScript ? "startup-script" : "user-data": launch.unknown.contains(.userData)
                ? .pending : .file(userData),
        ]
        if group.spec.role.role == .node { metadata["kube-env"] = .text(autoscalerHints(of: group)) }
        // Ubuntu has a group admin, so its guest agent cannot create a user of that name.
        let user = images[group.spec.image ?? ""]?.path.contains("ubuntu") == true ? "ubuntu" : "admin"
        let users = user == "admin" && cluster.cluster.hasKopsConventions ? [user, "ubuntu"] : [user]
        if let key = cluster.sshCredential?.line {
            metadata["ssh-keys"] = .text(users.map { "\($0):\(key)" }.joined(separator: "\n"))
        }
        return metadata
    }
}

extension GroupLaunch {
    /// What a group's machines cannot change once they are launched, with the image that its spec stands for.
    func digest(of group: InstanceGroup, images: [String: Image]) -> LaunchDigest {
        var digest = launchDigests[group.metadata.name] ?? LaunchDigest()
        digest[.image] = images[group.spec.image ?? ""]?.path.resourceName
        return digest
    }
}

extension GCENames {
    /// The name of the managed group with an instance group's machines in a zone.
    func manager(of group: String, in zone: String) -> String { suffixed("\(zone.suffix(1))-\(group)") }
}
