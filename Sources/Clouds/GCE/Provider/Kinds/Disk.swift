// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import GCEMachine

/// The disk of an etcd member, which protokube attaches.
enum Disk: ComputeKind {
    static let collection = "disks"
    static let scope = ComputeScope.zone
    static let schema = KindSchema(
        "disk",
        terraform: "google_compute_disk",
        [
            Attribute("zone", api: "zone", .name, .refused("the zone of an etcd member")),
            Attribute("type", api: "type", .name, .refused("volumeType in spec.etcdClusters")),
            Attribute("size", api: "sizeGb", .quotedNumber),
            Attribute("labels", api: "labels", .map),
        ]
    )

    /// By name, since people edit labels.
    static func list(in project: GCEProject) async throws -> [Resource] {
        try await listed(in: project, filter: #"name eq ".*-etcd-.*""#).map { found($0, in: project) }
    }

    static func check(_ resource: Resource, against found: Resource) throws {
        guard Int(resource["size"]) ?? 0 < Int(found["size"]) ?? 0 else { return }
        let hint = "a disk cannot shrink, so set it to \(found["size"])"
        throw resource.refusal(
            of: "volumeSize in spec.etcdClusters",
            from: found["size"],
            to: resource["size"],
            hint: hint
        )
    }

    /// A request names the type by its path in the disk's zone.
    static func create(_ resource: Resource, in project: GCEProject) async throws {
        var disk = resource
        disk.document["type"] = "\(project.path)/zones/\(resource["zone"])/diskTypes/\(resource["type"])"
        try await insert(disk, in: project)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        if changed.contains("labels") { try await relabel(resource, in: project) }
        guard resource["size"] != found["size"] else { return }
        try await project.client.change("POST", "\(found.id)/resize", body: ["sizeGb": .string(resource["size"])])
    }
}
