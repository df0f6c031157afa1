// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Core
import GCEMachine

/// A kind of Compute Engine, where all take the same calls.
protocol ComputeKind: CloudKind where Account == GCEProject {
    /// The name of its resources in paths and permissions.
    static var collection: String { get }
    static var scope: ComputeScope { get }
}

enum ComputeScope {
    case global
    /// Global, in the project that has the network.
    case network
    case region
    /// That of the attribute `zone`.
    case zone
}

extension ComputeKind {
    static func list(in project: GCEProject) async throws -> [Resource] {
        try await listed(in: project).map { found($0, in: project) }
    }

    static func read(_ resource: Resource, in project: GCEProject) async throws -> Resource? {
        try await unlessAbsent {
            found(try await project.client.call(.compute, "GET", path(of: resource, in: project)), in: project)
        }
    }

    static func create(_ resource: Resource, in project: GCEProject) async throws {
        try await insert(resource, in: project)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: GCEProject
    ) async throws {
        try await patch(resource, over: found, in: project)
    }

    static func delete(_ found: Resource, in project: GCEProject) async throws {
        try await unlessAbsent { try await project.client.change("DELETE", found.id) }
    }

    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        naming(resource, in: project)
    }

    static func naming(_ resource: Resource, in project: GCEProject) -> [String: HCL] {
        var arguments: [String: HCL] = ["name": .text(resource.name), "description": .text(mark(in: project))]
        if scope == .network, project.networkProject != project.client.project {
            arguments["project"] = .text(project.networkProject)
        }
        return arguments
    }

    private static func mark(in project: GCEProject) -> String {
        scope == .network ? project.firewallMark : project.names.mark
    }

    static func listed(in project: GCEProject, filter: String? = nil) async throws -> [JSONValue] {
        if scope == .zone { return try await project.client.listInZones(collection, filter: filter) }
        return try await project.client.list(
            "items",
            .compute,
            folder(in: project),
            query: filter.map { ["filter": $0] } ?? [:]
        )
    }

    static func found(_ document: JSONValue, in project: GCEProject) -> Resource {
        // Google's own labels are left alone.
        var plain = document
        plain["labels"] = document["labels"]?.object.map { .object($0.filter { !$0.key.hasPrefix("goog-") }) }
        var resource = found(
            document.text("name"),
            id: document.text("selfLink").resourcePath,
            plain,
            isOwn: document.text("description") == mark(in: project)
        )
        // A forwarding rule names an address by its number.
        resource.aliases = document["address"]?.string.map { [$0] } ?? []
        return resource
    }

    static func insert(_ resource: Resource, in project: GCEProject) async throws {
        var body = resource.document
        body["name"] = .string(resource.name)
        body["description"] = .string(mark(in: project))
        body["zone"] = nil
        try await project.client.change("POST", folder(in: project, zone: resource["zone"]), body: body)
    }

    /// The fingerprint keeps somebody else's change from being lost.
    static func patch(_ resource: Resource, over found: Resource, in project: GCEProject) async throws {
        var body = resource.document
        body["name"] = .string(resource.name)
        body["fingerprint"] = found.document["fingerprint"]
        body["zone"] = nil
        try await project.client.change("PATCH", found.id, body: body)
    }

    /// Sets the labels of the resource at a path, given those that it has.
    static func relabel(
        _ path: String,
        in project: GCEProject,
        _ change: ([String: JSONValue]) -> [String: JSONValue]
    ) async throws {
        let current = try await project.client.call(.compute, "GET", path)
        let body: JSONValue = [
            "labels": .object(change(current["labels"]?.object ?? [:])),
            "labelFingerprint": current["labelFingerprint"] ?? "",
        ]
        try await project.client.change("POST", "\(path)/setLabels", body: body)
    }

    static func relabel(_ resource: Resource, in project: GCEProject) async throws {
        try await relabel(path(of: resource, in: project), in: project) { old in
            old.filter { $0.key.hasPrefix("goog-") }.merging(resource.document["labels"]?.object ?? [:]) { $1 }
        }
    }

    static func path(of resource: Resource, in project: GCEProject) -> String {
        "\(folder(in: project, zone: resource["zone"]))/\(resource.name)"
    }

    private static func folder(in project: GCEProject, zone: String = "") -> String {
        switch scope {
        case .global: "\(project.path)/global/\(collection)"
        case .network: "projects/\(project.networkProject)/global/\(collection)"
        case .region: "\(project.path)/regions/\(project.region)/\(collection)"
        case .zone: "\(project.path)/zones/\(zone)/\(collection)"
        }
    }
}

extension Attribute.Shape {
    /// The URL of another resource, and its attribute in Terraform.
    static func link(_ export: String) -> Self { .reference(Attribute.Link(export: export, id: { $0.resourcePath })) }

    /// The URL of something that is known by its name.
    static let name = text { $0.resourceName }
}
