// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Core
import GCEMachine

/// The machines of an instance group in one zone.
///
/// It never replaces a machine for a new template; a rolling update does.
enum InstanceGroupManager: ComputeKind {
    static let collection = "instanceGroupManagers"
    static let scope = ComputeScope.zone
    static let schema = KindSchema(
        "instance-group-manager",
        terraform: "google_compute_instance_group_manager",
        deletion: .machines,
        [
            Attribute("zone", api: "zone", .name, .refused("the cluster's region")),
            Attribute("base_instance_name", api: "baseInstanceName"),
            Attribute("target_size", api: "targetSize", .number),
            Attribute("version.instance_template", api: "versions.0.instanceTemplate", .link("self_link")),
            Attribute("update_policy.type", api: "updatePolicy.type"),
            Attribute("update_policy.minimal_action", api: "updatePolicy.minimalAction"),
            Attribute("list_managed_instances_results", api: "listManagedInstancesResults"),
        ]
    )

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        // The template comes first, so that new machines have it.
        if changed != ["target_size"] {
            var settings = resource
            settings.document["targetSize"] = nil
            settings.document["instanceTemplate"] = resource.document["versions"]?[0]?["instanceTemplate"]
            try await patch(settings, over: found, in: project)
        }
        if changed.contains("target_size") {
            try await project.client.change("POST", "\(found.id)/resize", query: ["size": resource["target_size"]])
        }
        if changed.contains("version.instance_template") {
            try await InstanceTemplate.prune(resource["version.instance_template"], in: project)
        }
    }
}

/// A machine.
///
/// Only its group creates one, and only one that a rolling update has taken out of its group outlasts that.
enum Instance: ComputeKind {
    static let collection = "instances"
    static let scope = ComputeScope.zone
    static let schema = KindSchema(
        "machine",
        terraform: nil,
        [
            Attribute("zone", api: "zone", .name),
            Attribute("subnetwork", api: "networkInterfaces.0.subnetwork", .link("id")),
        ]
    )

    static func list(in project: GCEProject) async throws -> [Resource] {
        try await project.client.instances(of: project.names).map { found($0.document, in: project) }
    }
}
