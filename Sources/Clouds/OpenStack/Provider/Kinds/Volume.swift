// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The disk of one of etcd's members, in Cinder.
enum Volume: OpenStackKind {
    static let service = OpenStackClient.Service.volume
    static let member = "volume"
    static let schema = KindSchema(
        "volume",
        terraform: nil,
        [
            Attribute("name"), Attribute("metadata", .map), Attribute("size", .number),
            Attribute("availability_zone", .text, .refused("the zone of an etcd member")),
            Attribute("volume_type", .text, .refused("spec.etcdClusters[].etcdMembers[].volumeType")),
        ]
    )

    /// Cinder keeps notes of its own among the metadata.
    static func completing(_ found: Resource, in project: OpenStackProject) -> Resource {
        var volume = found
        volume.document["metadata"] = .object(
            found.document["metadata"]?.object?.filter { !["attached_mode", "readonly"].contains($0.key) } ?? [:]
        )
        return volume
    }

    /// A volume in the state error is of no use, and would look like a good one to the next plan.
    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        let id = try await post(resource.document, as: resource, in: project).text("id")
        guard try await settled(id, in: project)?["status"] == "error" else { return }
        try await remove(found(resource.name, id: id, .null), in: project)
        throw Failure.cloudRefused(
            "Cinder has put it into the state error, and it has been deleted",
            hint: "openstack volume message list shows why"
        )
    }

    static func check(_ resource: Resource, against found: Resource) throws {
        try resource.refuseShrinking("size", of: found)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) async throws {
        try await put(changed.subtracting(["size"]), of: resource, over: found, in: project)
        // An earlier attempt may have extended it already, and Cinder refuses the same size.
        guard changed.contains("size"), try await settled(found.id, in: project)?["size"] != resource.document["size"]
        else { return }
        try await project.client.call(
            service,
            "POST",
            "volumes/\(found.id)/action",
            body: ["os-extend": ["new_size": .int(resource.document.number("size"))]]
        )
        _ = try await settled(found.id, in: project)
    }

    /// Nova lets go of a volume some time after its server is gone.
    static func delete(_ found: Resource, in project: OpenStackProject) async throws {
        try await project.client.calls.wait(until: "it is detached") {
            try await settled(found.id, in: project)?["status"] != "in-use"
        }
        do { try await remove(found, in: project) } catch {
            // A repetition after a lost answer is refused.
            guard try await settled(found.id, in: project) == nil else { throw error }
        }
    }

    /// Attaches a volume to a server, once its last one has let go of it.
    static func attach(_ id: String, to server: String, in project: OpenStackProject) async throws {
        func isAttached(_ volume: JSONValue?) -> Bool {
            volume?.list("attachments").contains { $0.text("server_id") == server } == true
        }
        var volume: JSONValue?
        _ = try await project.client.calls.wait(
            upTo: .seconds(120),
            because: "until another server has let go of the volume \(id)"
        ) {
            volume = try await settled(id, in: project)
            return volume?["status"] == "in-use" && !isAttached(volume) ? nil : true
        }
        guard !isAttached(volume) else { return }
        guard volume?["status"] == "available" else {
            throw Failure.cloudRefused(
                "the volume \(id) is \(volume?.text("status") ?? "gone")",
                hint: "detach it from any other server, or have its state reset"
            )
        }
        try await project.client.call(
            .compute,
            "POST",
            "servers/\(server)/os-volume_attachments",
            body: ["volumeAttachment": ["volumeId": .string(id)]]
        )
        guard isAttached(try await settled(id, in: project)) else {
            throw Failure.cloudUnavailable("the volume \(id) has not been attached")
        }
    }

    /// The volume once nothing is under way; `nil` if it is gone.
    private static func settled(_ id: String, in project: OpenStackProject) async throws -> JSONValue? {
        var volume: JSONValue?
        try await project.client.calls.wait(until: "the volume \(id) is idle") {
            volume = try await document(id, in: project)
            return !["creating", "reserved", "attaching", "detaching", "deleting", "extending"].contains(
                volume?.text("status")
            )
        }
        return volume
    }
}
