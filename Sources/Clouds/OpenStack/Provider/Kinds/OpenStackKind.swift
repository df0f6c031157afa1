// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// A kind that follows the conventions of OpenStack's APIs, and whose descriptions hold an ``OwnerMark``.
protocol OpenStackKind: CloudKind where Account == OpenStackProject {
    static var service: OpenStackClient.Service { get }
    /// The member that wraps an object in requests and answers.
    static var member: String { get }
    /// The path of its collection.
    static var path: String { get }

    /// Adds to a found object what its attributes and references need.
    static func completing(_ found: Resource, in project: OpenStackProject) async throws -> Resource
}

extension OpenStackKind {
    static var service: OpenStackClient.Service { .network }
    static var path: String { member.replacing("_", with: "-") + "s" }

    static func completing(_ found: Resource, in project: OpenStackProject) async throws -> Resource { found }

    /// All of the project's objects; an administrator would otherwise get those of other projects too.
    static func documents(in project: OpenStackProject) async throws -> [JSONValue] {
        guard [.compute, .volume].contains(service) else {
            return try await project.client.list(member + "s", service, path, query: ["project_id": project.id])
        }
        return try await project.client.list(member + "s", service, "\(path)/detail")
    }

    static func list(in project: OpenStackProject) async throws -> [Resource] {
        try await own(among: documents(in: project), in: project)
    }

    /// Those with the cluster's mark, named as the mark says, since people rename things.
    static func own(among documents: [JSONValue], in project: OpenStackProject) async throws -> [Resource] {
        var own: [Resource] = []
        for document in documents {
            guard let mark = OwnerMark(document["description"]?.string, of: project.cluster) else { continue }
            own.append(try await completing(found(mark.name, id: document.text("id"), document), in: project))
        }
        return own
    }

    static func read(_ resource: Resource, in project: OpenStackProject) async throws -> Resource? {
        guard !resource.id.isEmpty else {
            return try await list(in: project).first { $0.isOwn && $0.name == resource.name }
        }
        return try await own(among: [document(resource.id, in: project)].compactMap(\.self), in: project).first
    }

    /// One object as it is now; `nil` if it is gone.
    static func document(_ id: String, in project: OpenStackProject) async throws -> JSONValue? {
        try await unlessAbsent { try await project.client.call(service, "GET", "\(path)/\(id)") }?.member(member)
    }

    static func create(_ resource: Resource, in project: OpenStackProject) async throws {
        try await post(resource.document, as: resource, in: project)
    }

    /// Creates an object with its mark, and with what the model has added for its creation only.
    @discardableResult
    static func post(
        _ document: JSONValue,
        as resource: Resource,
        in project: OpenStackProject
    ) async throws -> JSONValue {
        var document = JSONValue.object(
            (document.object ?? [:]).merging(resource.creationMembers) { $1 }
        )
        document["description"] =
            document["description"] ?? .string(OwnerMark(project.cluster, resource.name).description)
        return try await project.client.call(service, "POST", path, body: .object([member: document])).member(member)
    }

    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in project: OpenStackProject
    ) async throws {
        try await put(changed, of: resource, over: found, in: project)
    }

    /// Sends some attributes, which are named as the members of the request.
    static func put(
        _ attributes: Set<String>,
        of resource: Resource,
        over found: Resource,
        in project: OpenStackProject
    ) async throws {
        let members = resource.document.object?.filter { attributes.contains($0.key) } ?? [:]
        guard !members.isEmpty else { return }
        try await project.client.call(service, "PUT", "\(path)/\(found.id)", body: .object([member: .object(members)]))
    }

    static func delete(_ found: Resource, in project: OpenStackProject) async throws {
        try await remove(found, in: project)
    }

    /// Deletes an object, and waits until it is gone.
    static func remove(_ found: Resource, query: [String: String] = [:], in project: OpenStackProject) async throws {
        try await unlessAbsent {
            try await project.client.call(service, "DELETE", "\(path)/\(found.id)".querying(query))
        }
        // Neutron deletes before it answers, and the other services only afterwards.
        guard service != .network else { return }
        try await project.client.calls.wait(until: "it is gone") { try await document(found.id, in: project) == nil }
    }
}
