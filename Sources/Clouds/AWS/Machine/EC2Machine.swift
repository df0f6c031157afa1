// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import ObjectStores
import Platform
import StateStore

/// What an instance asks of AWS.
struct EC2Machine {
    let client: AWSClient
    let boot: BootConfig
}

extension EC2Machine: VolumeAttaching {
    func volumes() async throws -> [CloudVolume] {
        let filter = ["tag:\(AWSNames.groupTag)": [boot.instanceGroup]]
        let found = try await client.tagged(boot.clusterName, "volumeSet", "DescribeVolumes", where: filter)
        // EC2 has filtered by group already, but a mistake there would attach another member's data.
        return found.filter { $0.tags[AWSNames.groupTag] == boot.instanceGroup }.map { volume in
            let id = volume["volumeId"]
            let name = volume.tags[AWSNames(boot.clusterName).identityTag] ?? volume.tags["Name"] ?? id
            var announced = AnnouncedVolume(name: name, serial: id, exclusive: true, labels: volume.tags)
            // A copy of a volume has data too, but no snapshot.
            announced.fromSnapshot = !volume["snapshotId"].isEmpty || !volume["sourceVolumeId"].isEmpty
            let attachment = volume.list("attachmentSet").first { $0["status"] != "detached" }
            // Xen's driver calls a disk xvdf even if it is attached as sdf.
            let attached = attachment?["device"].trimmingPrefix("/dev/").trimmingPrefix("sd").trimmingPrefix("xvd")
            announced.device = attached.map { "/dev/xvd\($0)" } ?? Self.device(for: announced)
            return CloudVolume(id: id, holder: attachment?["instanceId"], announced: announced)
        }
    }

    /// The device has the name that kops uses; Linux ignores it for NVMe.
    private static func device(for volume: AnnouncedVolume) -> String {
        let etcd = EtcdClusterConfig.names.first { volume.labels[EtcdClusterConfig.volumeLabel(of: $0)] != nil }
        return AWSNames.device(ofEtcd: etcd ?? "")
    }

    func attach(_ volume: CloudVolume) async throws {
        let parameters: JSONValue = [
            "VolumeId": .string(volume.id), "InstanceId": .string(boot.instance),
            "Device": .string(Self.device(for: volume.announced)),
        ]
        try await client.call(.ec2, "AttachVolume", parameters)
    }
}

extension EC2Machine: InstanceListing, Attestation {
    func instances() async throws -> [CloudInstance] {
        try await client.instances(of: boot.clusterName).map(CloudInstance.init)
    }

    func hasLaunched(node name: String, providerID: String?) -> Bool { EC2InstanceID.matches(name) }

    func proof(of subject: String) async throws -> [String: String] { try await client.proof(of: subject) }

    func verify(_ proof: [String: String], of subject: String, by instance: CloudInstance) async throws -> Bool {
        try await client.verify(proof, of: subject, by: instance, in: boot.clusterName)
    }

    func roleKeys() async throws -> RoleKeys { try await client.roleKeys(of: boot.clusterName) }
}

extension EC2Machine: InstanceReplacing {
    /// Auto Scaling refuses this for an instance in a warm pool.
    func replace(_ instance: CloudInstance) async throws {
        let parameters: JSONValue = ["InstanceId": .string(instance.name), "ShouldDecrementDesiredCapacity": false]
        try await client.call(.autoscaling, "TerminateInstanceInAutoScalingGroup", parameters)
    }
}

extension EC2Machine: WarmPoolMember {
    func targetState() async throws -> String? { try await InstanceIdentity.targetLifecycleState() }

    func completeAction() async throws {
        let action: JSONValue = [
            "AutoScalingGroupName": .string(AWSNames(boot.clusterName).group(boot.instanceGroup, role: .node)),
            "InstanceId": .string(boot.instance), "LifecycleHookName": .string(WellKnownName.warmPoolHook),
            "LifecycleActionResult": "CONTINUE",
        ]
        try await client.call(.autoscaling, "CompleteLifecycleAction", action)
    }
}

extension CloudInstance {
    init(_ found: EC2Instance) {
        self.init(
            name: found.id,
            group: found.group,
            role: found.role,
            address: found.address,
            isRunning: found.isRunning
        )
        publicAddress = found.publicAddress
        zone = found.zone
        isDetached = found.tags[AWSNames.memberTag] == nil
        (details["account"], details["profile"]) = (found.account, found.profile)
    }
}
