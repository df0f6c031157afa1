// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core
import FoundationEssentials
import StateStore

/// A machine, which is known by its tag.
enum Droplet: CloudKind {
    static let schema = LaunchedMachine.schema([
        Attribute("vpc_uuid", .id, .replace), Attribute("tags", .references), Attribute("own_tag", .id),
    ])

    static func list(in account: DigitalOceanAccount) async throws -> [Resource] {
        async let listed = documents(in: account)
        let volumes = try await Volume.list(in: account)
        var documents = try await listed
        // A listing may lag, and a droplet that has one of etcd's volumes must not be launched twice.
        for id in volumes.flatMap({ $0.document.list("droplet_ids") })
        where !documents.contains(where: { $0["id"] == id }) {
            documents += [try await document(id.scalarText ?? "", in: account)].compactMap(\.self)
        }
        var all: [Resource] = []
        for document in documents {
            // A droplet also has the volumes of claims, which must not look like a difference.
            if let droplet = try await describing(document, in: account, isOwnVolume: volumes.map(\.id).contains) {
                all.append(droplet)
            }
        }
        return all
    }

    /// By its ID once that is known, since each machine that is being launched is read again and again.
    static func read(_ resource: Resource, in account: DigitalOceanAccount) async throws -> Resource? {
        var found: JSONValue?
        if let id = resource.id.isEmpty ? account.ids.id(of: resource.reference) : resource.id {
            found = try await document(id, in: account)
        }
        if found == .none, resource.id.isEmpty {
            found = try await documents(in: account).first { identity(of: $0, in: account)?.name == resource.name }
        }
        guard let found else { return nil }
        return try await describing(found, in: account) { account.ids.object(withID: $0) != nil }
    }

    /// Droplets with a GPU are only listed on request, and then not by a tag.
    private static func documents(in account: DigitalOceanAccount) async throws -> [JSONValue] {
        let plain = try await account.list("droplets", "droplets", query: ["tag_name": account.names.tag])
        let others = try await account.list("droplets", "droplets", query: ["type": "gpus"])
        return plain + others.filter { other in !plain.contains { $0["id"] == other["id"] } }
    }

    private static func document(_ id: String, in account: DigitalOceanAccount) async throws -> JSONValue? {
        try await unlessAbsent { try await account.call("GET", "droplets/\(id)") }?.member("droplet")
    }

    /// Returns `nil` for a droplet that is not the cluster's.
    private static func identity(
        of droplet: JSONValue,
        in account: DigitalOceanAccount
    ) -> (name: String, mark: String)? {
        let tags = droplet.list("tags").compactMap(\.string)
        guard tags.contains(account.names.tag) else { return nil }
        // One that has lost its own tag still has its name and its role.
        let role = InstanceRole.allCases.first { tags.contains(account.names.tag(of: $0)) }
        let named = role.map { (name: String(droplet.text("name").prefix { $0 != "." }), mark: "\($0.rawValue):") }
        return tags.compactMap(account.names.machine).first ?? named
    }

    private static func describing(
        _ answer: JSONValue,
        in account: DigitalOceanAccount,
        isOwnVolume: (String) -> Bool
    ) async throws -> Resource? {
        guard let (name, mark) = identity(of: answer, in: account) else { return nil }
        var document = answer
        let id = "\(document.number("id"))"
        let tags = document.list("tags").compactMap(\.string)
        var machine = LaunchedMachine(name, mark: mark)
        machine.address = address("private", of: document)
        machine.publicAddress = address("public", of: document)
        machine.state = ["active": .running, "new": .launching][document.text("status")] ?? .stopped
        // One whose creation has failed stays new.
        if machine.state == .launching {
            let actions = try await unlessAbsent { try await account.list("actions", "droplets/\(id)/actions") } ?? []
            if actions.contains(where: { $0["status"] == "errored" }) { machine.state = .failed }
        }
        machine.zone = document["region"]?.text("slug") ?? ""
        machine.created = try? Date(document.text("created_at"), strategy: .iso8601)
        machine.volumes = document.list("volume_ids").compactMap(\.string).filter(isOwnVolume)
        // Tags that others have added are left out, so that they are no difference.
        let shared = account.names.tags(of: mark.hasPrefix("node") ? .node : .controlPlane)
        document["tags"] = .array(tags.filter(shared.contains).map(JSONValue.string))
        document["own_tag"] = tags.first { account.names.machine(in: $0) != nil }.map(JSONValue.string)
        var droplet = found(name, id: id, document)
        droplet.aliases = [machine.publicAddress].compactMap(\.self)
        return machine.describing(droplet)
    }

    private static func address(_ type: String, of droplet: JSONValue) -> String? {
        droplet["networks"]?.list("v4").first { $0.text("type") == type }?.text("ip_address")
    }

    static func publicAddress(of id: String, in account: DigitalOceanAccount) async throws -> String {
        address("public", of: try await account.call("GET", "droplets/\(id)").member("droplet")) ?? ""
    }

    static func create(_ resource: Resource, in account: DigitalOceanAccount) async throws {
        let order = try account.order(of: resource)
        let size = order.group.spec.machineType ?? ""
        let image = order.group.spec.image ?? ""
        let region = order.machine.zone
        let placement = MachinePlacement(
            // The droplet has no ID yet; nodeup fills it in on the machine.
            providerID: "digitalocean://\(JoinDocument.instanceID)",
            region: region,
            instanceType: size
        )
        // udev names a volume's device after the volume.
        let userData = try await order.issueTicket(at: placement) {
            $0.device = "/dev/disk/by-id/scsi-0DO_Volume_\(account.names.volume($0.name))"
        }
        let body: JSONValue = [
            "name": "\(resource.name).\(account.cluster)", "region": .string(region), "size": .string(size),
            "image": Int(image).map(JSONValue.int) ?? .string(image),
            "vpc_uuid": .string(resource.document.text("vpc_uuid")),
            "tags": .array(resource.document.list("tags") + [.string(account.names.tag(of: order.machine))]),
            "user_data": .string(userData),
            "ssh_keys": .array(order.cluster.sshCredential.map { [.string($0.fingerprint)] } ?? []),
        ]
        try await createOnce(resource, in: account, with: account.calls) {
            let id = try await account.call("POST", "droplets", body: body)["droplet"]?.number("id")
            if let id { account.ids.remember("\(id)", as: resource.reference) }
        }
        try await finish(resource, in: account)
    }

    /// Only the tags of its role can be put back; firewalls and the load balancer go by them.
    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in account: DigitalOceanAccount
    ) async throws {
        for tag in resource.document.list("tags") where !found.document.list("tags").contains(tag) {
            try await account.call(
                "POST",
                "tags/\(tag.string ?? "")/resources",
                body: ["resources": [["resource_id": .string(found.id), "resource_type": "droplet"]]]
            )
        }
        try await finish(resource, in: account)
    }

    /// Waits for the launch, since a droplet takes one action at a time; an interrupted run goes on here.
    private static func finish(_ resource: Resource, in account: DigitalOceanAccount) async throws {
        let droplet = try await awaitLaunch(of: resource, in: account, with: account.calls) { _ in
            "its action create has ended as errored"
        }
        for volume in resource.attributes["volumes"]?.referenced ?? [] {
            try await account.calls.repeating {
                try await Volume.attach(account.id(of: volume), to: droplet.document.number("id"), in: account)
            }
        }
    }

    static func delete(_ found: Resource, in account: DigitalOceanAccount) async throws {
        try await account.calls.whileBusy {
            try await unlessAbsent { try await account.call("DELETE", "droplets/\(found.id)") }
        }
        try await account.calls.wait(until: "it is gone") { try await read(found, in: account) == nil }
    }
}
