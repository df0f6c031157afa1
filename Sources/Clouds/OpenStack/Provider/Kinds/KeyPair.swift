// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The public key for SSH logins, which belongs to the operator's user and not to the project.
enum KeyPair: CloudKind {
    static let schema = KindSchema("key-pair", terraform: nil, [])

    /// A key pair cannot be changed and has no description, so its name says whose it is and which key it holds.
    static func name(of key: SSHCredential, in cluster: String) -> String {
        "kubernetes-\(cluster.replacing(".", with: "-"))-\(key.fingerprint.replacing(":", with: "_"))"
    }

    static func list(in project: OpenStackProject) async throws -> [Resource] {
        try await project.client.list("keypairs", .compute, "os-keypairs").compactMap { $0["keypair"] }.compactMap {
            key in
            let name = key.text("name")
            return name.trimmingPrefix("kubernetes-\(project.dashed)-").wholeMatch(of: /[0-9a-f_]{47}/) == nil
                ? nil : found(name, id: name, key)
        }
    }

    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        let key: JSONValue = [
            "name": .string(resource.name), "public_key": resource.creationMembers["public_key"] ?? "",
        ]
        try await project.client.call(.compute, "POST", "os-keypairs", body: ["keypair": key])
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) {}

    static func delete(_ found: Resource, in project: OpenStackProject) async throws {
        try await unlessAbsent { try await project.client.call(.compute, "DELETE", "os-keypairs/\(found.id)") }
    }
}
