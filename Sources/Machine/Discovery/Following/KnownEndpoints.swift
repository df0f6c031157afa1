// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
public import NodeProtocols
import StateStore
public import SystemPackage

/// What a machine believes about the servers, after all that carriers have told it.
public struct KnownEndpoints: Codable, Sendable, Equatable {
    /// The newest verified record of each machine.
    public internal(set) var records: Endpoints = [:]
    /// The address that gossip has last brought for each of these machines.
    public internal(set) var gossiped: [String: String] = [:]
    /// The server to which the local address leads.
    public internal(set) var target: String?
    /// The date of the last record of each machine that has left, so that gossip cannot bring it back.
    var withdrawn: [String: Date] = [:]

    /// How far the clocks of servers may be apart, in seconds.
    private static let skew: TimeInterval = 300

    /// Creates the knowledge of a new machine.
    public init() {}

    /// Reads what ``save(to:on:)`` has written; a missing or damaged file counts as no knowledge.
    public init(in path: FilePath, on node: any NodeReader) async throws {
        let bytes = try await node.readIfPresent(path) ?? []
        try StoredFormat.check(bytes, of: path)
        self = (try? JSONDecoder().decodeBounded(Self.self, from: bytes)) ?? Self()
        if target.flatMap({ IPv4Address($0) }) == nil { target = nil }
    }

    /// Writes a file from which a machine starts again without any carrier.
    public func save(to path: FilePath, on node: any NodeWriter) async throws {
        try await node.write(encodeForStore(self), to: path, attributes: FileAttributes(mode: 0o600))
    }

    /// The servers' addresses, sorted.
    public var addresses: [String] { Set(records.values.map(\.address)).sorted() }

    /// Takes the store's list, which also says who has left; a list without a valid record changes nothing.
    mutating func take(stored: Endpoints, keys: [Data]?, now: Date) {
        let signed = stored.filter { $1.isSigned(for: $0, by: keys) && !$1.isWithdrawal }
        guard !signed.isEmpty else { return }
        for (machine, record) in records where signed[machine] == nil { withdraw(machine, at: record.updated) }
        for (machine, record) in signed where supersedes(record, records[machine]?.updated, now) {
            records[machine] = record
        }
        forgetWithdrawals(before: now)
    }

    /// Takes a record from gossip, if it is signed and newer than all that is known of its machine.
    ///
    /// Servers sign a new one every few seconds, so one that is much older than another server's is a replay.
    mutating func take(gossiped record: EndpointRecord, of machine: String, keys: [Data], now: Date) {
        let newest = records.values.map(\.updated).filter { $0 <= now }.max() ?? .distantPast
        guard record.updated > newest - Self.skew, supersedes(record, records[machine]?.updated, now),
            supersedes(record, withdrawn[machine], now), record.isSigned(for: machine, by: keys)
        else { return }
        guard !record.isWithdrawal else { return withdraw(machine, at: record.updated) }
        (records[machine], gossiped[machine], withdrawn[machine]) = (record, record.address, nil)
    }

    /// Whether nothing but the dates of records differs, which is not worth a write to the disk.
    func hasSameAddresses(as other: Self) -> Bool {
        records.mapValues(\.address) == other.records.mapValues(\.address)
            && (gossiped, target) == (other.gossiped, other.target)
    }

    /// A server whose clock was far ahead must not keep its successor out.
    private func supersedes(_ record: EndpointRecord, _ known: Date?, _ now: Date) -> Bool {
        guard let known else { return true }
        return record.updated > known
            || known > now + Self.skew && abs(record.updated.timeIntervalSince(now)) < Self.skew
    }

    private mutating func withdraw(_ machine: String, at date: Date) {
        (records[machine], gossiped[machine], withdrawn[machine]) = (nil, nil, max(date, withdrawn[machine] ?? date))
    }

    /// What is that much older than a server's record is refused anyway.
    private mutating func forgetWithdrawals(before now: Date) {
        let newest = records.values.map(\.updated).filter { $0 <= now }.max() ?? .distantPast
        withdrawn = withdrawn.filter { $0.value > newest - Self.skew }
    }
}
