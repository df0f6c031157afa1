// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// Spreads the machines of an instance group over hosts; it has no description, so it is known by its name,
/// in which an underscore ends that of the cluster.
enum ServerGroup: CloudKind {
    static let annotation = "openstack.kops.io/serverGroupAffinity"
    static let schema = KindSchema(
        "server-group",
        terraform: nil,
        [Attribute("policy", .text, .refused("the annotation \(annotation)"))]
    )

    static func list(in project: OpenStackProject) async throws -> [Resource] {
        try await project.client.list("server_groups", .compute, "os-server-groups").compactMap { group in
            let name = group.text("name").trimmingPrefix("\(project.cluster)_")
            return name != group.text("name")
                ? found(String(name), id: group.text("id"), group) : nil
        }
    }

    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        let group: JSONValue = ["name": "\(project.cluster)_\(resource.name)", "policy": .string(resource["policy"])]
        try await project.client.call(.compute, "POST", "os-server-groups", body: ["server_group": group])
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) {}

    static func delete(_ found: Resource, in project: OpenStackProject) async throws {
        try await unlessAbsent { try await project.client.call(.compute, "DELETE", "os-server-groups/\(found.id)") }
    }
}
