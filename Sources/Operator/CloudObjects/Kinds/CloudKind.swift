// SPDX-License-Identifier: Apache-2.0

package import Core

/// A cluster's part of a cloud, through which the calls for its objects go.
package protocol CloudAccount: Sendable {
    var ids: IDTable { get }
    /// Whether the cloud would create a second object of a name.
    static var allowsNamesakes: Bool { get }
    /// Gives a creation whose answer was lost some time to show, if repeating it could make a second object.
    func awaitCreation(because reason: String, of find: () async throws -> Resource?) async throws
}

extension CloudAccount {
    package static var allowsNamesakes: Bool { false }
    package func awaitCreation(because reason: String, of find: () async throws -> Resource?) async throws {}
}

/// A kind of object that is described once, by its schema, and otherwise only says which calls it takes.
package protocol CloudKind<Account>: Sendable {
    associatedtype Account: CloudAccount

    static var schema: KindSchema { get }
    /// The cluster's objects, and those of others that may be in their way.
    static func list(in account: Account) async throws -> [Resource]
    /// One object as it is now.
    static func read(_ resource: Resource, in account: Account) async throws -> Resource?
    /// Creates an object, whose document is the request that follows from its attributes.
    static func create(_ resource: Resource, in account: Account) async throws
    /// Changes some attributes of a found object, or creates its next version.
    static func update(
        _ resource: Resource,
        changing changed: Set<String>,
        over found: Resource,
        in account: Account
    ) async throws
    /// Deletes a found object, unless it is gone.
    static func delete(_ found: Resource, in account: Account) async throws
    /// Throws if a found object must not be changed in this way, for a reason that its schema cannot state.
    static func check(_ resource: Resource, against found: Resource) throws
    /// What Terraform needs besides the attributes.
    static func terraformArguments(of resource: Resource, in account: Account) -> [String: HCL]
}

extension CloudKind {
    package static func read(_ resource: Resource, in account: Account) async throws -> Resource? {
        try await list(in: account).first { found in
            guard Account.allowsNamesakes else { return found.name == resource.name }
            return found.isOwn && (resource.id.isEmpty ? found.name == resource.name : found.id == resource.id)
        }
    }

    package static func check(_ resource: Resource, against found: Resource) throws {}

    package static func terraformArguments(of resource: Resource, in account: Account) -> [String: HCL] {
        ["name": .text(resource.name)]
    }

    /// Declares an object.
    package static func declared(_ name: String, _ attributes: [String: AttributeValue]) -> Resource {
        Resource(kind: schema.kind, name: name, attributes: attributes)
    }

    /// An object as the cloud has answered; its attributes are read once all IDs are known.
    package static func found(_ name: String, id: String, _ document: JSONValue, isOwn: Bool = true) -> Resource {
        Resource(kind: schema.kind, name: name, id: id, document: document, isOwn: isOwn)
    }

    /// Refers to an object of this kind.
    package static func reference(_ name: String) -> AttributeValue {
        .reference(ResourceReference(kind: schema.kind, name: name))
    }
}

/// What all objects of a kind have in common.
package struct KindSchema: Sendable {
    /// When objects go as their cluster is deleted; within a stage, references decide.
    package enum DeletionStage: Sendable, CaseIterable {
        /// The machines' groups, and what refers to those.
        case machines
        case rest
        /// What says who owns the rest.
        case last
    }

    /// The kind in plans.
    package let kind: String
    /// The type in Terraform; `nil` for what stays out of templates, and is always created by calls.
    package let terraform: String?
    package let attributes: [Attribute]
    /// As ``CloudObject/isVersioned``.
    let isVersioned: Bool
    package let deletion: DeletionStage

    package init(
        _ kind: String,
        terraform: String?,
        isVersioned: Bool = false,
        deletion: DeletionStage = .rest,
        _ attributes: [Attribute]
    ) {
        (self.kind, self.terraform, self.attributes) = (kind, terraform, attributes)
        (self.isVersioned, self.deletion) = (isVersioned, deletion)
    }
}
