// SPDX-License-Identifier: Apache-2.0
import CloudClients
import ClusterAPI
import Core
import FoundationEssentials
import ObjectStores
import Platform
import StateStore

/// What an instance asks of Google Cloud.
struct GCEMachine {
    private let boot: BootConfig
    let client: GoogleClient
    private let metadata: MetadataServer
    private let names: GCENames

    /// Its client tries less often, since an agent comes back anyway.
    init(boot: BootConfig, context: StoreContext) {
        client = GoogleClient(
            project: boot.placement?.project ?? "",
            context: context,
            tokens: GoogleTokens(context),
            attempts: 2
        )
        self.boot = boot
        metadata = MetadataServer(context: context)
        names = GCENames(boot.clusterName)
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
    /// Only a machine itself can write its guest attributes, so one is its proof.
    private static let attribute = "kopslite/admission"

    func instances() async throws -> [CloudInstance] {
        let fields =
            "name,selfLink,description,labels,status,creationTimestamp,networkInterfaces(networkIP,accessConfigs/natIP)"
        return try await client.instances(of: names, fields: fields).map { found in
            var instance = CloudInstance(
                name: found.name,
                group: found.group,
                role: found.role,
                address: found.address,
                isRunning: found.isRunning
            )
            // A group repairs a machine by creating a new one with the same name.
            instance.created = found.document.time("creationTimestamp")
            instance.details = ["path": found.path]
            instance.publicAddress = found.publicAddress
            return instance
        }
    }

    func hasLaunched(node name: String, providerID: String?) -> Bool {
        providerID?.hasPrefix("gce://\(client.project)/") == true
    }

    func proof(of subject: String) async throws -> [String: String] {
        try await metadata.ask("instance/guest-attributes/\(Self.attribute)", putting: subject)
        return [:]
    }

    func verify(_ proof: [String: String], of subject: String, by instance: CloudInstance) async throws -> Bool {
        let path = "\(instance.details["path", default: ""])/getGuestAttributes"
        let found = try await unlessAbsent {
            try await client.call(.compute, "GET", path, query: ["variableKey": Self.attribute])
        }
        return found?["variableValue"]?.string == subject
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
