// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
import FoundationEssentials
import NodeAPI
import ObjectStores
import Platform
import StateStore

/// What an instance asks of Google Cloud.
struct GCEMachine {
    private let boot: BootConfig
    let client: GoogleClient
    private let metadata: MetadataServer
    private let names: GCENames
    private let identities: IdentityTokens

    /// Its client tries less often, since an agent comes back anyway.
    init(boot: BootConfig, context: StoreContext) {
        client = GoogleClient(
            project: boot.placement?.project ?? "",
            region: GCENames.region(ofZone: boot.placement?.zone ?? "") ?? "",
            context: context,
            tokens: GoogleTokens(context),
            attempts: 2
        )
        self.boot = boot
        metadata = MetadataServer(context: context)
        names = GCENames(boot.clusterName)
        identities = IdentityTokens(context: context)
    }

    private var zone: String { "projects/\(client.project)/zones/\(boot.placement?.zone ?? "")" }
}

extension GCEMachine: VolumeAttaching {
    func volumes() async throws -> [CloudVolume] {
        let disks = try await client.list("items", .compute, "\(zone)/disks", query: ["filter": names.labelFilter])
        return disks.filter { names.owns($0) && $0["labels"]?.text(GCENames.groupLabel) == boot.instanceGroup }.map {
            disk in
            var labels: [String: String] = [:]
            for etcd in EtcdClusterConfig.names {
                labels[EtcdClusterConfig.volumeLabel(of: etcd)] = disk["labels"]?[GCENames.label(ofEtcd: etcd)]?.string
                    .map(GCENames.unescaped)
            }
            let name = disk.text("name")
            // The ID tells it from a later disk with the same name.
            var announced = AnnouncedVolume(
                name: "\(name)#\(disk.text("id"))",
                device: "/dev/disk/by-id/google-\(name)",
                exclusive: true,
                labels: labels
            )
            announced.fromSnapshot = disk.object?.keys.contains { $0.hasPrefix("source") }
            return CloudVolume(id: name, holder: disk["users"]?[0]?.string?.resourceName, announced: announced)
        }
    }

    func attach(_ volume: CloudVolume) async throws {
        let disk: JSONValue = [
            "source": "\(zone)/disks/\(volume.id)", "deviceName": .string(volume.id), "mode": "READ_WRITE",
            "autoDelete": false,
        ]
        try await client.change("POST", "\(zone)/instances/\(boot.instance)/attachDisk", body: disk)
    }
}

extension GCEMachine: InstanceListing, Attestation {
    func instances() async throws -> [CloudInstance] {
        let fields =
            "id,name,zone,selfLink,description,labels,status,creationTimestamp,networkInterfaces(networkIP,accessConfigs/natIP)"
        let (documents, failure) = try await client.survey("instances", filter: names.labelFilter, fields: fields)
        let instances = names.instances(among: documents).map { found in
            var instance = CloudInstance(
                name: found.name,
                group: found.group,
                role: found.role,
                address: found.address,
                isRunning: found.isRunning
            )
            // A group repairs a machine by creating a new one with the same name.
            instance.created = found.document.time("creationTimestamp")
            instance.id = found.document["id"]?.string
            instance.publicAddress = found.publicAddress
            instance.zone = found.zone
            instance.isDetached = found.document["labels"]?[GCENames.detachedLabel] != nil
            return instance
        }
        if let failure { throw PartialListing(instances, because: failure) }
        return instances
    }

    func hasLaunched(node name: String, providerID: String?) -> Bool {
        providerID?.hasPrefix("gce://\(client.project)/") == true
    }

    func proof(of subject: String) async throws -> [String: String] {
        let query = "audience=\(IdentityTokens.audience(of: subject))&format=full"
        return ["identity": try await metadata.ask("instance/service-accounts/default/identity?\(query)")]
    }

    func verify(_ proof: [String: String], of subject: String, by instance: CloudInstance) async throws -> Bool {
        guard let token = proof["identity"], let machine = try await identities.machine(in: token, for: subject) else {
            return false
        }
        return machine.text("instance_id") == instance.id && machine.text("project_id") == client.project
    }

    func roleKeys() async throws -> RoleKeys {
        let version = try await client.call(
            .secrets,
            "GET",
            "projects/\(client.project)/secrets/\(names.keys)/versions/latest:access"
        )
        let bytes = Data(base64Encoded: version["payload"]?.text("data") ?? "") ?? Data()
        return try RoleKeys(decoding: String(decoding: bytes, as: UTF8.self))
    }
}

extension GCEMachine: InstanceReplacing {
    /// Its group creates it again; a permission to ask the group itself could not be limited to some groups.
    func replace(_ instance: CloudInstance) async throws {
        try await client.change(
            "DELETE",
            "projects/\(client.project)/zones/\(instance.zone)/instances/\(instance.name)"
        )
    }
}
