// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core
import FoundationEssentials
import GCEMachine

/// The roles' reader keys in Secret Manager; its annotations list their IDs, and say who manages the cluster's resources.
enum KeySecret: CloudKind {
    static let schema = KindSchema(
        "secret",
        terraform: nil,
        deletion: .last,
        [
            Attribute("annotations", api: "annotations", .map), Attribute("keys", api: "keys"),
        ]
    )

    /// The version that has the keys, a colon, and their IDs.
    private static let keysAnnotation = "kopslite.io.keys"
    static let clusterAnnotation = "kopslite.io.cluster"

    /// The key of an annotation has no slash.
    static func annotation(_ tag: String) -> String { tag.replacing("/", with: ".") }

    static func path(in project: GCEProject) -> String { "\(project.path)/secrets/\(project.names.keys)" }

    static func list(in project: GCEProject) async throws -> [Resource] {
        let client = project.client
        let path = path(in: project)
        guard var secret = try await unlessAbsent({ try await client.call(.secrets, "GET", path) }) else { return [] }
        // All else is only looked for in one region, where a cluster of another would look as if it were gone.
        if let region = secret["replication"]?["userManaged"]?["replicas"]?[0]?["location"]?.string,
            region != project.region, secret["annotations"]?.text(clusterAnnotation) == project.names.cluster
        {
            throw found(project.names.keys, id: path, secret).refusal(
                of: "the cluster's region",
                from: region,
                to: project.region,
                hint: "name the region \(region)"
            )
        }
        let latest = try await unlessAbsent { try await client.call(.secrets, "GET", "\(path)/versions/latest") }
        let noted = secret["annotations"]?.text(keysAnnotation) ?? ""
        let start = "\(latest?.text("name").resourceName ?? ""):"
        let isCurrent = noted.hasPrefix(start) && latest?["state"] == "ENABLED"
        secret["keys"] = .string(
            isCurrent ? String(noted.dropFirst(start.count)) : latest == nil ? "none" : "written by somebody else"
        )
        secret["annotations"] = .object(secret["annotations"]?.object?.filter { $0.key != keysAnnotation } ?? [:])
        secret["noted"] = .string(noted)
        return [
            found(
                project.names.keys,
                id: path,
                secret,
                isOwn: secret["annotations"]?.text(clusterAnnotation) == project.names.cluster
            )
        ]
    }

    static func create(_ resource: Resource, in project: GCEProject) async throws {
        let body: JSONValue = [
            "annotations": resource.document["annotations"] ?? [:],
            "replication": ["userManaged": ["replicas": [["location": .string(project.region)]]]],
        ]
        try await project.client.call(
            .secrets,
            "POST",
            "\(project.path)/secrets",
            query: ["secretId": resource.name],
            body: body
        )
        try await update(resource, changing: ["keys"], over: resource, in: project)
    }

    /// The annotation comes last, so that an interrupted change is made again.
    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        let client = project.client
        let path = path(in: project)
        var annotations = resource.document["annotations"] ?? [:]
        annotations[keysAnnotation] = found.document["noted"]
        if changed.contains("keys"), let keys = resource.secret {
            let payload: JSONValue = ["payload": ["data": .string(Data(keys.utf8).base64EncodedString())]]
            let version = try await client.call(.secrets, "POST", "\(path):addVersion", body: payload).text("name")
                .resourceName
            try await destroy(besides: version, in: project)
            annotations[keysAnnotation] = "\(version):\(resource["keys"])"
        }
        try await client.call(
            .secrets,
            "PATCH",
            path,
            query: ["updateMask": "annotations"],
            body: ["annotations": annotations]
        )
    }

    static func delete(_ found: Resource, in project: GCEProject) async throws {
        try await unlessAbsent { try await project.client.call(.secrets, "DELETE", found.id) }
    }

    /// Older versions may have keys that are no longer trusted.
    private static func destroy(besides version: String, in project: GCEProject) async throws {
        func others() async throws -> [String] {
            try await project.client.list("versions", .secrets, "\(path(in: project))/versions").filter {
                $0["state"] != "DESTROYED"
            }
            .map { $0.text("name").resourceName }.filter { $0 != version }
        }
        for old in try await others() {
            do {
                try await project.client.call(
                    .secrets,
                    "POST",
                    "\(path(in: project))/versions/\(old):destroy",
                    body: [:]
                )
            } catch let failure as Failure {
                // A repeated call is refused.
                if try await others().contains(old) { throw failure }
            }
        }
    }
}
