// SPDX-License-Identifier: Apache-2.0

/// Something in a cloud, as a value.
///
/// Declared and found objects have the same type, so a plan compares two values.
package protocol CloudObject<Reader, Writer>: Sendable {
    /// Read-only access to the cloud.
    associatedtype Reader: Sendable
    /// Write access to the cloud.
    associatedtype Writer: Sendable

    /// The kind in plans, such as `volume`.
    static var kind: String { get }
    /// The attributes that can only be changed by deleting the object and creating it again.
    static var immutable: Set<String> { get }
    /// The attributes that the same update may change before it applies its plan, which approves only their new values.
    static var volatile: Set<String> { get }
    /// Whether every change makes a new version of the object, to which whatever refers to it has to be pointed.
    static var isVersioned: Bool { get }

    /// The name, unique among the cluster's objects of this kind.
    var name: String { get }
    /// What a plan compares; an attribute that is not declared is left alone.
    ///
    /// A found object leaves out an attribute that refers to something that has been deleted.
    var attributes: [String: AttributeValue] { get }
    /// The objects that have to exist first, although no attribute refers to them.
    var prerequisites: [ResourceReference] { get }

    /// Whether a found object was created completely; if not, the plan creates what is missing.
    var isComplete: Bool { get }

    /// Throws if the found object must not be changed into this one.
    func check(against found: Self) throws
    /// What a plan calls a change of these attributes in place.
    static func action(changing attributes: Set<String>) -> PlanEntry.Action
    /// What an action on these attributes costs the machines.
    static func cost(of action: PlanEntry.Action, changing attributes: Set<String>) -> MachineCost

    /// Reads this one object from the cloud; `nil` if there is nothing to compare with.
    func find(in cloud: Reader) async throws -> Self?
    /// Sets the changed attributes, creating the object if necessary; must be repeatable after a crash.
    func write(_ changed: Set<String>, over found: Self?, in cloud: Writer) async throws
    func delete(in cloud: Writer) async throws
}

extension CloudObject {
    /// Every attribute can be changed in place.
    package static var immutable: Set<String> { [] }
    /// Nothing else changes an attribute.
    package static var volatile: Set<String> { [] }
    /// The object keeps its identity.
    package static var isVersioned: Bool { false }
    /// Only references decide the order.
    package var prerequisites: [ResourceReference] { [] }

    /// Whatever is found is complete.
    package var isComplete: Bool { true }
    /// Allows every change.
    package func check(against found: Self) throws {}
    /// Calls every change a modification.
    package static func action(changing attributes: Set<String>) -> PlanEntry.Action { .modify }
    /// No action costs anything.
    package static func cost(of action: PlanEntry.Action, changing attributes: Set<String>) -> MachineCost {
        .nothing
    }

    /// What other objects use to refer to this one.
    package var reference: ResourceReference { ResourceReference(kind: Self.kind, name: name) }

    /// Refers to an object of this kind by its name.
    package static func reference(_ name: String) -> AttributeValue {
        .reference(ResourceReference(kind: kind, name: name))
    }

    package var references: [ResourceReference] { attributes.values.flatMap(\.references) + prerequisites }

    /// This found object with the type of its declaration.
    func matching<Declared: CloudObject>(_ declared: Declared) -> Declared? { self as? Declared }
}
