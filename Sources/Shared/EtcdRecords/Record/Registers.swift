// SPDX-License-Identifier: Apache-2.0

/// Small values that several machines share and change by compare-and-swap.
public protocol Registers: Sendable {
    /// The value of a slot; `nil` if it is certain to be empty.
    ///
    /// - Throws: ``RegisterError/unavailable(reason:)``, ``RegisterError/damaged(path:version:)``.
    func read<Value>(_ slot: Slot<Value>) async throws -> Held<Value>?
    /// Changes a slot if it still has the given version, or is still empty for `nil`.
    ///
    /// - Throws: ``RegisterError``; after `.unavailable` the change may still have been made.
    func write<Value>(_ value: Value, to slot: Slot<Value>, replacing version: SlotVersion?) async throws
}

extension Registers {
    /// Reads a slot for its owner, who simply rewrites it if it cannot be parsed.
    ///
    /// - Returns: The value, and the version to overwrite; `nil` for whatever is missing.
    /// - Throws: ``RegisterError``, but never ``RegisterError/damaged(path:version:)``.
    public func readReplaceable<Value>(_ slot: Slot<Value>) async throws -> (value: Value?, version: SlotVersion?) {
        do {
            let held = try await read(slot)
            return (held?.value, held?.version)
        } catch RegisterError.damaged(_, let version) {
            return (nil, version)
        }
    }
}

/// A place for one kind of value.
public struct Slot<Value: Codable & Sendable & Equatable>: Sendable, Hashable {
    /// The path below the etcd cluster's directory in the store, such as `identity.json`.
    public let path: String

    package init(_ path: String) { self.path = path }
}

extension Slot where Value == ClusterRecord {
    /// The cluster record.
    public static var record: Slot { Slot("identity.json") }
}

extension Slot where Value == LeaderLease {
    /// The leader's lease.
    public static var lease: Slot { Slot("lease.json") }
}

extension Slot where Value == VolumeClaims {
    /// The machines' claims to volumes.
    public static var claims: Slot { Slot("claims.json") }
}

extension Slot where Value == OperatorCommand {
    /// The operator's last command.
    public static var command: Slot { Slot("command.json") }
}

extension Slot where Value == MemberReport {
    /// The report on a member.
    public static func report(of member: String) -> Slot { Slot("reports/\(member).json") }
}

/// Identifies one state of a slot; opaque.
public struct SlotVersion: Sendable, Hashable {
    /// The store's own representation.
    public let text: String

    /// Creates a version from the store's representation.
    public init(_ text: String) { self.text = text }
}

/// The content of a slot.
public struct Held<Value: Sendable & Equatable>: Sendable, Equatable {
    /// The value.
    public let value: Value
    /// The version of the slot.
    public let version: SlotVersion

    /// Creates the content of a slot.
    public init(_ value: Value, version: SlotVersion) {
        self.value = value
        self.version = version
    }
}

/// What can go wrong with a slot.
public enum RegisterError: Error, Sendable, Equatable, CustomStringConvertible {
    /// Another machine has changed it.
    case conflict(path: String)
    /// The store is not available.
    case unavailable(reason: String)
    /// The value cannot be parsed; its owner may replace it.
    case damaged(path: String, version: SlotVersion)

    /// A one-line description for people.
    public var description: String {
        switch self {
        case .conflict(let path): "\(path) was changed by another machine"
        case .unavailable(let reason): "the state store is not available: \(reason)"
        case .damaged(let path, _): "\(path) cannot be parsed"
        }
    }
}
