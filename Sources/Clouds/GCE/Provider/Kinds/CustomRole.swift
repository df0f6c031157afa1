// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core
import FoundationEssentials
import GCEMachine

/// The permissions of the control plane in the project, since every predefined role has many more.
enum CustomRole: IAMKind {
    static let name = "control-plane"
    /// The name of the role that has what add-ons need.
    static let addons = "addons"
    /// The name of the role that replaces dead workers.
    static let repair = "repair"
    static let schema = KindSchema(
        "role",
        terraform: "google_project_iam_custom_role",
        [
            Attribute("title", api: "title"), Attribute("stage", api: "stage"),
            Attribute("permissions", api: "includedPermissions", .texts),
        ]
    )

    static func list(in project: GCEProject) async throws -> [Resource] {
        let roles = try await project.client.list("roles", .iam, "\(project.path)/roles", query: ["view": "FULL"])
        return [name, addons, repair].flatMap { name in
            let own = roles.filter {
                project.names.owns($0) && $0.text("name").resourceName.hasPrefix(prefix(of: name, in: project))
            }
            return own.sorted { $0.text("name") < $1.text("name") }.enumerated().map {
                found($0 == 0 ? name : $1.text("name").resourceName, id: $1.text("name"), $1)
            }
        }
    }

    /// A deleted role keeps its ID for weeks, so each gets a new one.
    static func create(_ resource: Resource, in project: GCEProject) async throws {
        var role = resource.document
        role["description"] = .string(project.names.mark)
        let id = "\(prefix(of: resource.name, in: project))_\(UUID().uuidString.prefix(8))"
        do {
            try await project.client.call(
                .iam,
                "POST",
                "\(project.path)/roles",
                body: ["roleId": .string(id), "role": role]
            )
        } catch let failure as Failure where failure.isCloudConflict {
            // An earlier attempt has created it.
        }
        try await awaitListing(of: resource, in: project) { $0 != nil }
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        try await project.client.call(
            .iam,
            "PATCH",
            found.id,
            query: ["updateMask": "title,stage,includedPermissions"],
            body: resource.document
        )
        try await awaitListing(of: resource, in: project) { $0?.document["etag"] != found.document["etag"] }
    }

    static func delete(_ found: Resource, in project: GCEProject) async throws {
        do {
            try await project.client.call(.iam, "DELETE", found.id)
        } catch let failure as Failure {
            // A second deletion is refused, since the role lingers.
            if try await list(in: project).contains(where: { $0.id == found.id }) { throw failure }
        }
        try await awaitListing(of: found, in: project) { $0?.id != found.id }
    }

    /// Terraform restores a deleted role by itself.
    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        ["role_id": .text(prefix(of: resource.name, in: project)), "description": .text(project.names.mark)]
    }

    private static func prefix(of name: String, in project: GCEProject) -> String {
        project.names.suffixed(name, limit: 55).replacing("-", with: "_")
    }
}
