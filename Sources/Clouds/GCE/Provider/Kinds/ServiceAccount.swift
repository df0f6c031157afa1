// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import ClusterAPI
import Core
import GCEMachine

/// Who the machines of a role are; it is named after the role.
enum ServiceAccount: IAMKind {
    static let schema = KindSchema(
        "service-account",
        terraform: "google_service_account",
        [Attribute("display_name", api: "displayName")]
    )

    static func list(in project: GCEProject) async throws -> [Resource] {
        let accounts = try await project.client.list(
            "accounts",
            .iam,
            "\(project.path)/serviceAccounts",
            query: ["pageSize": "100"]
        )
        return InstanceRole.allCases.compactMap { role in
            accounts.first { $0.text("email").hasPrefix("\(project.accountID(of: role))@") }.map {
                found(role.rawValue, id: $0.text("email"), $0, isOwn: project.names.owns($0))
            }
        }
    }

    static func create(_ resource: Resource, in project: GCEProject) async throws {
        var account = resource.document
        account["description"] = .string(project.names.mark)
        do {
            let body: JSONValue = ["accountId": .string(id(of: resource, in: project)), "serviceAccount": account]
            try await project.client.call(.iam, "POST", "\(project.path)/serviceAccounts", body: body)
        } catch let failure as Failure where failure.isCloudConflict {
            // An earlier attempt has created it.
        }
        try await awaitListing(of: resource, in: project) { $0 != nil }
        // Until all of IAM knows the account, access to its policy may be denied.
        let path =
            "\(project.path)/serviceAccounts/\(project.email(of: InstanceRole(rawValue: resource.name) ?? .node)):getIamPolicy"
        _ = try await project.client.calls.wait(upTo: .seconds(60), because: "until all of IAM knows the account") {
            try await unlessHidden {
                try await project.client.call(.iam, "POST", path, query: ["options.requestedPolicyVersion": "3"])
            }
        }
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        let body: JSONValue = ["serviceAccount": resource.document, "updateMask": "displayName"]
        try await project.client.call(.iam, "PATCH", "\(project.path)/serviceAccounts/\(found.id)", body: body)
        try await awaitListing(of: resource, in: project) {
            $0?.document["displayName"] == resource.document["displayName"]
        }
    }

    static func delete(_ found: Resource, in project: GCEProject) async throws {
        try await unlessAbsent {
            try await project.client.call(.iam, "DELETE", "\(project.path)/serviceAccounts/\(found.id)")
        }
        try await awaitListing(of: found, in: project) { $0 == nil }
    }

    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        ["account_id": .text(id(of: resource, in: project)), "description": .text(project.names.mark)]
    }

    private static func id(of resource: Resource, in project: GCEProject) -> String {
        project.accountID(of: InstanceRole(rawValue: resource.name) ?? .node)
    }
}
