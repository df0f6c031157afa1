// SPDX-License-Identifier: Apache-2.0

public import FoundationEssentials
public import NodeAPI
public import StateStore

/// The records of servers, by machine.
public typealias Endpoints = [String: EndpointRecord]

/// A way to spread signed records; nobody believes a carrier, only the signatures.
public protocol Carrier: Sendable {
    /// Its name in messages.
    var name: String { get }
    /// Makes the carrier agree with verified records, as far as that is one machine's part.
    func carry(_ records: Endpoints, from machine: String) async throws
}

extension EndpointRecord {
    /// Whether the record says that its machine has left; only gossip carries such a record.
    public var isWithdrawal: Bool { port == 0 }
}

/// The state store, in which each machine keeps its own record.
public struct StoreCarrier: Carrier {
    /// `store`.
    public let name = "store"
    private let endpoints: APIEndpoints
    private let keys: [Data]?

    /// With `keys`, a record that none of them has signed counts as missing.
    public init(_ endpoints: APIEndpoints, keys: [Data]?) { (self.endpoints, self.keys) = (endpoints, keys) }

    /// The records with a valid signature.
    public func records() async throws -> Endpoints {
        try await endpoints.records().filter { $1.isSigned(for: $0, by: keys) }
    }

    /// Writes the machine's record, unless the store already has its address.
    public func carry(_ records: Endpoints, from machine: String) async throws {
        guard let own = records[machine], !own.isWithdrawal else { return try await endpoints.remove(machine) }
        if let found = try await self.records()[machine], found.address == own.address, found.port == own.port,
            found.minor == own.minor
        {
            return
        }
        try await endpoints.publish(own, of: machine)
    }
}
