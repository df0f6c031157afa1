// SPDX-License-Identifier: Apache-2.0
import Core
package import Foundation
package import StateStore

/// The process that holds a ``Lease``.
package struct LeaseHolder: Codable, Sendable, Equatable {
    package var author: String
    package var id: String
    package var renewed: Date
    /// Makes each renewal a new version, whatever the holder's clock says.
    var renewals: Int?
    /// Whether it takes the cluster over from kops, which needs the lease of a rolling update.
    package var isTakeover: Bool?

    package init(author: String, id: String = UUID().uuidString, renewed: Date, isTakeover: Bool? = nil) {
        self.author = author
        self.id = id
        self.renewed = renewed
        self.isTakeover = isTakeover
    }
}

/// An object in the store that one process at a time may hold.
package protocol LeasedRecord: Codable, Sendable {
    var holder: LeaseHolder? { get set }
}

/// One process's claim to a record, which ends by itself once it is no longer renewed.
///
/// Every write is a compare-and-swap, so a holder that was only slow learns at its next one that another has taken over.
package struct Lease<Record: LeasedRecord>: Sendable {
    package typealias Found = (record: Record, version: ObjectVersion)

    /// Somebody else has written the record.
    package struct Lost: Error {
        package let holder: LeaseHolder?
    }

    /// The record as it was last written.
    package private(set) var record: Record
    package var holder: LeaseHolder
    package let read: @Sendable () async throws -> Found?
    private var condition = WriteCondition.absent
    private let key: StoreKey
    private let store: any StateStore
    private let world: any World

    package init(
        of record: Record,
        at key: StoreKey,
        in store: any StateStore,
        _ world: any World,
        read: @escaping @Sendable () async throws -> Found?
    ) {
        (self.record, self.key, self.store, self.world, self.read) = (record, key, store, world, read)
        holder = LeaseHolder(author: world.author, renewed: world.now)
    }

    /// For how many seconds a holder has to stay silent to count as gone; its date only chooses within the range.
    package func patience(with holder: LeaseHolder, within range: ClosedRange<Double>) -> Int {
        let left = range.upperBound - world.now.timeIntervalSince(holder.renewed)
        return Int(min(range.upperBound, max(range.lowerBound, left)).rounded(.up))
    }

    /// The record as soon as it has changed, or as it was if it stays the same for some seconds.
    package func watch(_ first: Found, for seconds: Int) async throws -> Found? {
        let elapsed = world.stopwatch()
        while elapsed() < .seconds(seconds) {
            try await world.clock.sleep(for: .seconds(1))
            let found = try await read()
            if found?.version != first.version { return found }
        }
        return first
    }

    /// Makes the next write replace a version; `nil` stands for none.
    package mutating func begin(with record: Record, over version: ObjectVersion?) {
        self.record = record
        condition = version.map { .version($0) } ?? .absent
    }

    /// Changes the record, and takes or renews the lease, or else gives it up.
    ///
    /// - Throws: ``Lost``, ``StoreError``.
    package mutating func write(holding: Bool = true, _ edit: (inout Record) -> Void = { _ in }) async throws {
        (holder.renewed, holder.renewals) = (world.now, (holder.renewals ?? 0) + 1)
        for triesLeft in (0..<8).reversed() {
            var next = record
            next.holder = holding ? holder : nil
            edit(&next)
            do {
                condition = .version(try await store.write(encodeForStore(next), to: key, when: condition))
                record = next
                return
            } catch StoreError.conflict where triesLeft > 0 {
                // Others may add requests, and the answer to the last write may have been lost.
                let found = try await read()
                guard let found, found.record.holder?.id == holder.id else { throw Lost(holder: found?.record.holder) }
                begin(with: found.record, over: found.version)
            }
        }
    }
}
