// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import ClusterAPI
import Core
import GCEMachine

/// One role for one service account in the IAM policy of a resource.
///
/// Others have bindings there too, so each of the cluster's has a condition whose title names it.
protocol Binding: CloudKind where Account == GCEProject {
    /// The resource with the policy; `nil` if there is none.
    static func holder(in project: GCEProject) -> (service: GoogleClient.Service, path: String)?
}

extension Binding {
    /// The expression of a condition that is only there for its title.
    static var always: String { "request.time > timestamp('2020-01-01T00:00:00Z')" }

    static func describing(_ kind: String, terraform: String, _ others: [Attribute] = []) -> KindSchema {
        let account = Attribute.Link(
            export: "member",
            written: { "serviceAccount:\($0)" },
            id: { $0.replacing("serviceAccount:", with: "") }
        )
        return KindSchema(
            kind,
            terraform: terraform,
            others + [
                Attribute("role", api: "role", .reference(Attribute.Link(export: "name"))),
                Attribute("member", api: "members.0", .reference(account)),
                Attribute("condition.title", api: "condition.title"),
                Attribute("condition.expression", api: "condition.expression"),
            ]
        )
    }

    /// The title of a binding; a bucket may serve clusters of the same name in several projects.
    static func title(of name: String, in project: GCEProject) -> String {
        "\(name) of \(project.names.cluster) \("\(project.client.project)/\(project.names.cluster)".shortHash)"
    }

    static func list(in project: GCEProject) async throws -> [Resource] {
        guard let holder = holder(in: project), let policy = try await unlessAbsent({ try await policy(in: project) })
        else { return [] }
        let bindings = Dictionary(grouping: policy.list("bindings")) { $0["condition"]?.text("title") ?? "" }
        return bindings.compactMap { title, all in
            let name = String(title.prefix { $0 != " " })
            guard title == self.title(of: name, in: project) else { return nil }
            var binding = all[0]
            binding["members"] = [
                .string(all.flatMap { $0.list("members") }.compactMap(\.string).joined(separator: " "))
            ]
            binding["holder"] = .string(holder.path)
            return found(name, id: "\(holder.path)#\(name)", binding)
        }
    }

    static func create(_ resource: Resource, in project: GCEProject) async throws {
        var binding = resource.document
        binding["holder"] = nil
        try await set([binding], for: resource.name, in: project)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        try await create(resource, in: project)
    }

    static func delete(_ found: Resource, in project: GCEProject) async throws {
        try await unlessAbsent { try await set([], for: found.name, in: project) }
    }

    /// Only version 3 has conditions, and writing back an older one would drop those of others.
    private static func policy(in project: GCEProject) async throws -> JSONValue {
        let (service, path) = holder(in: project) ?? (.iam, "")
        let client = project.client
        let query = ["options.requestedPolicyVersion": "3"]
        switch service {
        case .storage:
            return try await client.call(service, "GET", "\(path)/iam", query: ["optionsRequestedPolicyVersion": "3"])
        case .resourceManager, .dns:
            return try await client.call(
                service,
                "POST",
                "\(path):getIamPolicy",
                body: ["options": ["requestedPolicyVersion": 3]]
            )
        case .secrets, .compute, .iam:
            do {
                return try await client.call(
                    service,
                    service == .iam ? "POST" : "GET",
                    "\(path):getIamPolicy",
                    query: query
                )
            } catch let failure as Failure
                where failure.isCloudDenial && service == .iam && project.sharedAccount == nil
            {
                // IAM may say that of an account that does not exist.
                let exists = try await ServiceAccount.list(in: project).contains { path.hasSuffix("/\($0.id)") }
                throw exists ? failure : Failure.cloudNotFound("there is no \(path)")
            }
        }
    }

    /// The policy's `etag` keeps a change by somebody else from being lost.
    private static func set(_ own: [JSONValue], for name: String, in project: GCEProject) async throws {
        let (service, path) = holder(in: project) ?? (.iam, "")
        let race = "others keep changing the policy of \(path)"
        var refused: (etag: JSONValue?, failure: Failure)?
        let isDone = try await project.client.calls.wait(upTo: .seconds(600), because: race) { () -> Bool? in
            var policy = try await policy(in: project)
            // Cloud Storage gives an organisation's refusal the status of an outdated etag.
            if let refused, service == .storage, refused.etag == policy["etag"] {
                throw Failure.cloudRefused(
                    refused.failure.message,
                    hint: "have the organisation's policies allow that member on \(path)"
                )
            }
            let others = policy.list("bindings").filter {
                $0["condition"]?.text("title") != title(of: name, in: project)
            }
            policy["bindings"] = .array(others + own)
            policy["version"] = 3
            do {
                if service == .storage {
                    try await project.client.call(service, "PUT", "\(path)/iam", body: policy)
                } else {
                    try await project.client.call(service, "POST", "\(path):setIamPolicy", body: ["policy": policy])
                }
                return true
            } catch let failure as Failure where failure.isCloudConflict {
                refused = (policy["etag"], failure)
                return nil
            }
        }
        if isDone == nil { throw Failure.cloudConflict(race) }
    }
}

enum ProjectBinding: Binding {
    static let schema: KindSchema = describing("project-binding", terraform: "google_project_iam_member")

    static func holder(in project: GCEProject) -> (service: GoogleClient.Service, path: String)? {
        (.resourceManager, project.path)
    }
    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        ["project": .text(project.client.project)]
    }
}

enum BucketBinding: Binding {
    static let schema: KindSchema = describing("bucket-binding", terraform: "google_storage_bucket_iam_member")

    static func holder(in project: GCEProject) -> (service: GoogleClient.Service, path: String)? {
        project.bucket.map { (.storage, "b/\($0)") }
    }
    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        ["bucket": .text(project.bucket ?? "")]
    }
}

/// A binding on the bucket of an etcd cluster's `backupStore`.
protocol BackupBinding: Binding {
    static var etcdCluster: String { get }
}

extension BackupBinding {
    static var schema: KindSchema {
        describing("\(etcdCluster)-backup-binding", terraform: "google_storage_bucket_iam_member")
    }

    static func holder(in project: GCEProject) -> (service: GoogleClient.Service, path: String)? {
        project.backupBuckets[etcdCluster].map { (.storage, "b/\($0)") }
    }
    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        ["bucket": .text(project.backupBuckets[etcdCluster] ?? "")]
    }
}

enum MainBackupBinding: BackupBinding {
    typealias Account = GCEProject
    static let etcdCluster = EtcdClusterConfig.names[0]
}

enum EventsBackupBinding: BackupBinding {
    typealias Account = GCEProject
    static let etcdCluster = EtcdClusterConfig.names[1]
}

enum ZoneBinding: Binding {
    static let schema: KindSchema = describing("dns-zone-binding", terraform: "google_dns_managed_zone_iam_member")

    static func holder(in project: GCEProject) -> (service: GoogleClient.Service, path: String)? {
        project.dnsZone.map { (.dns, $0.path) }
    }
    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        ["managed_zone": .text(project.dnsZone?.id ?? "")]
    }
}

enum SecretBinding: Binding {
    static let schema: KindSchema = describing(
        "secret-binding",
        terraform: "google_secret_manager_secret_iam_member",
        [
            Attribute("secret_id", api: "holder", .reference(Attribute.Link(export: "id")))
        ]
    )

    static func holder(in project: GCEProject) -> (service: GoogleClient.Service, path: String)? {
        (.secrets, KeySecret.path(in: project))
    }
    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] { [:] }
}
