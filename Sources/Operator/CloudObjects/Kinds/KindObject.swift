// SPDX-License-Identifier: Apache-2.0
import Core

/// A ``Resource`` as an object that the targets can plan and apply.
struct KindObject<Kind: CloudKind>: CloudObject {
    let resource: Resource

    static var kind: String { Kind.schema.kind }
    static var isVersioned: Bool { Kind.schema.isVersioned }
    static var immutable: Set<String> { Set(Kind.schema.attributes.filter { $0.change == .replace }.map(\.name)) }

    var name: String { resource.name }
    var prerequisites: [ResourceReference] { resource.prerequisites }
    var attributes: [String: AttributeValue] { resource.attributes }

    func check(against found: Self) throws {
        for attribute in Kind.schema.attributes {
            guard case .refused(let field) = attribute.change, let new = attributes[attribute.name],
                found.attributes[attribute.name] != new
            else { continue }
            throw resource.refusal(of: field, from: found.resource[attribute.name], to: new.description)
        }
        try Kind.check(resource, against: found.resource)
    }

    func find(in account: Kind.Account) async throws -> Self? {
        guard var found = try await explaining("read", { try await Kind.read(resource, in: account) }) else {
            return nil
        }
        guard found.isOwn else { throw found.nameIsTaken }
        account.ids.remember(found.id, aliases: found.aliases, as: found.reference)
        found.attributes = Kind.schema.attributes.values(in: found.document, ids: account.ids)
        return Self(resource: found)
    }

    func write(_ changed: Set<String>, over found: Self?, in account: Kind.Account) async throws {
        var request = resource
        request.document = try Kind.schema.attributes.request(for: attributes, ids: account.ids)
        try await explaining("write") {
            if let found { return try await Kind.update(request, changing: changed, over: found.resource, in: account) }
            do { try await Kind.create(request, in: account) } catch let failure as Failure
                where failure.kind == .transient
            {
                try await account.awaitCreation(because: failure.message) { try await Kind.read(resource, in: account) }
                throw failure
            }
        }
    }

    func delete(in account: Kind.Account) async throws {
        try await explaining("delete") { try await Kind.delete(resource, in: account) }
    }

    /// Names this object in a failure.
    private func explaining<Value>(_ verb: String, _ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch var failure as Failure {
            failure.message = "cannot \(verb) \(reference): \(failure.message)"
            throw failure
        }
    }
}

/// A ``CloudKind`` as a value, for the list of a cloud's kinds.
package struct AnyKind<Account: CloudAccount>: Sendable {
    package let schema: KindSchema
    let list: @Sendable (Account) async throws -> [Resource]
    let object: @Sendable (Resource) -> any CloudObject<Account, Account>
    let terraformArguments: @Sendable (Resource, Account) -> [String: HCL]

    package init<Kind: CloudKind>(_ kind: Kind.Type) where Kind.Account == Account {
        schema = Kind.schema
        list = { try await Kind.list(in: $0) }
        object = { KindObject<Kind>(resource: $0) }
        terraformArguments = { Kind.terraformArguments(of: $0, in: $1) }
    }
}
