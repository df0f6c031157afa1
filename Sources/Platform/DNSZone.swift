// SPDX-License-Identifier: Apache-2.0

/// The records of one name and type.
public struct RecordSet: Sendable, Hashable {
    /// In lower case, without the last dot.
    public let name: String
    /// Such as `A` or `TXT`.
    public let type: String
    /// In seconds.
    public let ttl: Int
    /// As in a zone file, sorted.
    public let values: [String]

    /// Creates a set from its parts.
    public init(name: String, type: String, ttl: Int = 60, values: [String]) {
        self.name = String(name.hasSuffix(".") ? name.dropLast() : name[...]).lowercased()
        (self.type, self.ttl, self.values) = (type, ttl, Set(values).sorted())
    }
}

/// A zone that others write to as well.
public protocol DNSZone: Sendable {
    /// Without the last dot.
    var name: String { get }
    /// What its provider calls it.
    var id: String { get }
    /// At least the sets of the types `A`, `CNAME` and `TXT` that have these names.
    func records(named names: [String]) async throws -> [RecordSet]
    /// Replaces sets all at once, and fails without a change if an old one is no longer as given, or a new one exists.
    func replace(_ old: [RecordSet], with new: [RecordSet]) async throws
}
