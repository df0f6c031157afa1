// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Specs

/// The options of `create cluster` for machines and their volumes.
struct MachineOptions: ParsableArguments {
    @Option(help: "Labels for all cloud resources, as KEY=VALUE, comma-separated.")
    var cloudLabels: [String] = []
    @Option(help: "In a public cloud: a file with the public key for SSH logins.")
    var sshPublicKey: String?
    @Option(help: "In a public cloud: the size of the workers' own disks, in GiB; defaults to 128 on AWS and GCE.")
    var nodeVolumeSize: Int?
    @Option(help: "The workers' image; defaults to --image.")
    var nodeImage: String?
    @Option(
        name: [.customLong("control-plane-image"), .customLong("master-image")],
        help: "The control plane's image; defaults to --image."
    )
    var controlPlaneImage: String?
    @Option(
        name: [.customLong("control-plane-volume-size"), .customLong("master-volume-size")],
        help: "In a public cloud: the size of the control plane's own disks, in GiB; defaults to 64 on AWS and GCE."
    )
    var controlPlaneVolumeSize: Int?
    @Option(help: "On AWS: the IDs of further security groups for workers, comma-separated.")
    var nodeSecurityGroups: [String] = []
    @Option(
        name: [.customLong("control-plane-security-groups"), .customLong("master-security-groups")],
        help: "On AWS: the IDs of further security groups for the control plane, comma-separated."
    )
    var controlPlaneSecurityGroups: [String] = []
    @Option(help: "On AWS: the tenancy of workers, default or dedicated.")
    var nodeTenancy: String?
    @Option(
        name: [.customLong("control-plane-tenancy"), .customLong("master-tenancy")],
        help: "On AWS: the tenancy of the control plane, default or dedicated."
    )
    var controlPlaneTenancy: String?
    @Flag(
        inversion: .prefixedNo,
        help: "In a public cloud: give machines in public subnets a public address; the default."
    )
    var associatePublicIp: Bool?
    @Flag(inversion: .prefixedNo, help: "On AWS: encrypt etcd's volumes; the default.")
    var encryptEtcdStorage: Bool?
    @Option(help: "In a public cloud: the type of etcd's volumes; defaults to an SSD.")
    var etcdStorageType: String?

    /// The values are checked as fields of the specs, and so is whether the cloud has them.
    func apply(to machines: inout MachineChoices) throws {
        for label in cloudLabels.items {
            let parts = label.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(Self.unquoted)
            guard parts.count == 2 else {
                throw CommandFailure("--cloud-labels: \"\(label)\" is not a label", remedy: "use KEY=VALUE")
            }
            machines.cloudLabels[parts[0]] = parts[1]
        }
        machines.images[.node] = nodeImage
        machines.images[.controlPlane] = controlPlaneImage
        machines.rootVolumeSizes[.node] = nodeVolumeSize
        machines.rootVolumeSizes[.controlPlane] = controlPlaneVolumeSize
        machines.groups[.node] = settings(securityGroups: nodeSecurityGroups, tenancy: nodeTenancy)
        machines.groups[.controlPlane] = settings(
            securityGroups: controlPlaneSecurityGroups,
            tenancy: controlPlaneTenancy
        )
        machines.etcd.values["encryptedVolume"] = encryptEtcdStorage.map(JSONValue.bool)
        machines.etcd.values["volumeType"] = etcdStorageType.map(JSONValue.string)
    }

    /// The cluster's `SSHCredential`, if a key is given.
    func credentials(of cluster: Cluster, in context: CommandContext) throws -> [APIObject] {
        guard let sshPublicKey else { return [] }
        let credential = try context.sshCredential(in: sshPublicKey, of: cluster.metadata.name)
        let cloud = ProviderList.supported.of(cluster) ?? ProviderList.supported.embedded
        if let error = cluster.errors(of: [credential], in: cloud).first { throw error }
        return [.sshCredential(credential)]
    }

    /// kops takes `Owner="John Doe", Team=x`.
    private static func unquoted(_ field: Substring) -> String {
        let text = field.drop { $0 == " " }
        return String(text.wholeMatch(of: /"(.*)"/)?.1 ?? text)
    }

    private func settings(securityGroups: [String], tenancy: String?) -> CloudSettings {
        var settings = CloudSettings()
        settings.values["additionalSecurityGroups"] =
            securityGroups.isEmpty ? nil : .array(securityGroups.items.map(JSONValue.string))
        settings.values["associatePublicIp"] = associatePublicIp.map(JSONValue.bool)
        settings.values["tenancy"] = tenancy.map(JSONValue.string)
        return settings
    }
}
