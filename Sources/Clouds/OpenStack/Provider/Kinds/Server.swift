// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import FoundationEssentials
import StateStore

/// A machine in Nova.
enum Server: OpenStackKind {
    static let service = OpenStackClient.Service.compute
    static let member = "server"
    static let schema = LaunchedMachine.schema([Attribute("metadata", .map), Attribute("port", .id, .replace)])

    /// Nova does not tell a server's ports.
    private static let portKey = "kopslite.port"

    static func list(in project: OpenStackProject) async throws -> [Resource] {
        // A server also has the volumes of claims, which must not look like a difference.
        async let volumes = Volume.list(in: project)
        var documents = try await documents(in: project)
        // Nova leaves out the servers of a cell that is down, but fails if it is asked for one of them.
        for port in try await Port.list(in: project) {
            let id = port.document.text("device_id")
            guard !id.isEmpty, !documents.contains(where: { $0.text("id") == id }) else { continue }
            documents += [try await document(id, in: project)].compactMap(\.self)
        }
        let servers = try await own(among: documents, in: project)
        let own = try await volumes.map(\.id)
        return servers.map { describing($0, withVolumes: own, in: project) }
    }

    /// It is asked often while a server starts, so it goes by the volumes that the snapshot has seen.
    static func read(_ resource: Resource, in project: OpenStackProject) async throws -> Resource? {
        let documents =
            resource.id.isEmpty
            ? try await documents(in: project) : [try await document(resource.id, in: project)].compactMap(\.self)
        guard
            let server = try await own(among: documents, in: project).first(where: {
                !resource.id.isEmpty || $0.name == resource.name
            })
        else { return nil }
        let attached = server.document.list("os-extended-volumes:volumes_attached").map { $0.text("id") }
        return describing(server, withVolumes: attached.filter { project.ids.object(withID: $0) != nil }, in: project)
    }

    private static func describing(
        _ found: Resource,
        withVolumes own: [String],
        in project: OpenStackProject
    ) -> Resource {
        var server = found
        var document = found.document
        var machine = LaunchedMachine(
            found.name,
            mark: OwnerMark(document.text("description"), of: project.cluster)?.rest ?? ""
        )
        let addresses = (document["addresses"]?.object ?? [:]).sorted { $0.key < $1.key }.flatMap {
            $0.value.array ?? []
        }.filter { $0["version"] == 4 }
        machine.address = addresses.first { $0["OS-EXT-IPS:type"] != "floating" }?.text("addr")
        machine.publicAddress = addresses.first { $0["OS-EXT-IPS:type"] == "floating" }?.text("addr")
        machine.state =
            switch document.text("status") {
            // It will be gone in a moment, so it needs a successor.
            case _ where document["OS-EXT-STS:task_state"] == "deleting": .failed
            // One that has run may still do so, after a failed migration for example.
            case "ERROR": document.text("OS-SRV-USG:launched_at").isEmpty ? .failed : .error
            case "BUILD": .launching
            case "SHUTOFF", "PAUSED", "SUSPENDED", "SHELVED", "SHELVED_OFFLOADED", "RESCUE": .stopped
            default: .running
            }
        machine.zone = document.text("OS-EXT-AZ:availability_zone")
        machine.created = try? Date(document.text("created"), strategy: .iso8601)
        machine.volumes = document.list("os-extended-volumes:volumes_attached").map { $0.text("id") }.filter(
            own.contains
        )
        document["port"] = document["metadata"]?[portKey]
        document["metadata"]?[portKey] = nil
        server.document = document
        return machine.describing(server)
    }

    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        try await release(resource.document.text("port"), in: project)
        let body = try await request(for: resource, in: project)
        try await createOnce(resource, in: project, with: project.client.calls) {
            try await project.client.call(.compute, "POST", path, body: body)
        }
        try await finish(resource, in: project)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) async throws {
        if changed.contains("metadata") {
            try await project.client.call(
                .compute,
                "PUT",
                "\(path)/\(found.id)/metadata",
                body: ["metadata": metadata(of: resource)]
            )
        }
        try await finish(resource, in: project)
    }

    /// Neutron may go on naming a deleted server as a port's device, and Nova then refuses that port.
    private static func release(_ port: String, in project: OpenStackProject) async throws {
        guard let former = try await Port.document(port, in: project)?.text("device_id"), !former.isEmpty,
            try await document(former, in: project) == nil
        else { return }
        try await project.client.call(
            .network,
            "PUT",
            "ports/\(port)",
            body: ["port": ["device_id": "", "device_owner": ""]]
        )
    }

    /// Waits for the launch, since Nova attaches no volume before it has ended; an interrupted run goes on here.
    private static func finish(_ resource: Resource, in project: OpenStackProject) async throws {
        let server = try await awaitLaunch(of: resource, in: project, with: project.client.calls) {
            $0.document["fault"]?["message"]?.string ?? "Nova gives no reason"
        }
        for volume in resource.attributes["volumes"]?.referenced ?? [] {
            try await project.client.calls.repeating {
                try await Volume.attach(project.id(of: volume), to: server.id, in: project)
            }
        }
    }

    private static func metadata(of resource: Resource) -> JSONValue {
        var metadata = resource.document["metadata"] ?? [:]
        metadata[portKey] = resource.document["port"]
        return metadata
    }

    /// It issues the server's ticket, so it is only called right before the launch.
    private static func request(for resource: Resource, in project: OpenStackProject) async throws -> JSONValue {
        let order = try project.order(of: resource)
        let machine = order.machine
        let flavor = try await project.flavor(of: order)
        let image = try await project.image(of: order)
        let placement = MachinePlacement(
            // The server has no ID yet; nodeup fills it in on the machine.
            providerID: "openstack:///\(JoinDocument.instanceID)",
            region: project.region,
            zone: machine.zone,
            instanceType: flavor.text("name").asLabelValue
        )
        let userData = try await order.issueTicket(at: placement) {
            // Nova gives a disk its volume's ID as the serial number.
            $0.serial = try project.id(of: Volume.reference($0.name))
        }
        var server: JSONValue = [
            "name": "\(machine.name)-\(project.dashed)",
            "description": .string(
                OwnerMark(project.cluster, machine.name, rest: LaunchedMachine.mark(of: machine)).description
            ),
            "flavorRef": .string(flavor.text("id")), "availability_zone": .string(machine.zone),
            "metadata": metadata(of: resource),
            "networks": [["port": .string(resource.document.text("port"))]],
            "user_data": .string(Data(userData.utf8).base64EncodedString()),
            // Where there is no metadata service, cloud-init reads the user-data from a drive.
            "config_drive": .bool(order.cluster.cluster.spec.openStack.part("metadata")?.flag("configDrive") == true),
        ]
        server["key_name"] = order.cluster.sshCredential.map { .string(KeyPair.name(of: $0, in: project.cluster)) }
        // A flavor without a disk can only boot from a volume.
        if let size = order.group.spec.rootVolumeSize
            ?? (flavor.number("disk") == 0 ? max(40, image.number("min_disk")) : nil)
        {
            server["block_device_mapping_v2"] = [
                [
                    "uuid": .string(image.text("id")), "source_type": "image", "destination_type": "volume",
                    "boot_index": 0, "volume_size": .int(size), "delete_on_termination": true,
                ]
            ]
        } else {
            server["imageRef"] = image["id"]
        }
        return [
            "server": server,
            "os:scheduler_hints": ["group": .string(try project.id(of: ServerGroup.reference(machine.instanceGroup)))],
        ]
    }
}

extension String {
    /// `nil` unless it can be the value of a Node's label.
    fileprivate var asLabelValue: String? {
        wholeMatch(of: /[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?/) == nil ? nil : self
    }
}
