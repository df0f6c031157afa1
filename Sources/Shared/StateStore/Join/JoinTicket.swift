// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
public import FoundationEssentials
import NodeAPI
import Synchronization

/// A machine's lasting keys, which wait in the store for whoever has its ``JoinDocument``.
///
/// - Shape: JSON at `<cluster>/join/<role>/<machine>.json`, with `expires` and, until it is used, a ChaCha20-Poly1305 `box`
///   (RFC 8439) that also authenticates the whole document.
public struct JoinTicket: Sendable {
    /// The SHA-256 of a ticket in each of its two states, since the machine that empties it cannot add a code.
    package struct Digests: Codable, Sendable, Equatable {
        package let unused: String
        package let used: String
    }

    private struct Stored: Codable {
        var expires: String
        var box: Data?
        /// Random, so that of all who redeem the ticket at once, each can tell its own write.
        var mark: UUID?
    }

    /// The keys for each write whose outcome is not known, by its bytes.
    private final class Unanswered: Sendable {
        let keys = Mutex<[[UInt8]: IssuedKeys]>([:])
    }

    private let document: JoinDocument
    private let store: any StateStore
    private let place: StoreKey
    private let unanswered = Unanswered()
    private var key: SymmetricKey { SymmetricKey(data: document.ticketKey) }

    /// Refers to the ticket of a document.
    public init(of document: JoinDocument, in store: any StateStore) throws {
        self.document = document
        self.store = store
        place = try ClusterLayout(clusterName: document.boot.clusterName).joinTicket(
            of: document.boot.instance,
            as: document.role
        )
    }

    /// Writes the ticket, which makes the machine's earlier documents useless.
    @discardableResult
    package func issue(_ keys: IssuedKeys) async throws -> Digests {
        let box = try ChaChaPoly.seal(encodeForStore(keys), using: key, authenticating: document.signedBytes())
        let bytes = try encodeForStore(Stored(expires: document.expires, box: box.combined))
        try await store.write(bytes, to: place, when: .always)
        return Digests(unused: bytes.sha256, used: try emptied().sha256)
    }

    /// Checks that the ticket could be redeemed now.
    ///
    /// - Throws: `Failure` `join-document-used` or `join-document-withdrawn`; ``StoreError``.
    public func check() async throws { _ = try await open() }

    /// Takes the keys out of the store; of several attempts at once, only one succeeds.
    ///
    /// If the store has taken an attempt but could not say so, the next attempt by this value gets the keys.
    ///
    /// - Throws: As ``check()``.
    public func redeem() async throws -> IssuedKeys {
        if let keys = try await alreadyWon() { return keys }
        let (keys, version) = try await open()
        let marked = try encodeForStore(Stored(expires: document.expires, mark: UUID()))
        do {
            await removeMark(of: try await store.write(marked, to: place, when: .version(version)))
            return keys
        } catch {
            unanswered.keys.withLock { $0[marked] = keys }
            if let keys = try await alreadyWon() { return keys }
            if case StoreError.conflict = error { throw Self.used }
            throw error
        }
    }

    private func alreadyWon() async throws -> IssuedKeys? {
        guard unanswered.keys.withLock({ !$0.isEmpty }), let found = try await store.read(place),
            let keys = unanswered.keys.withLock({ $0.removeValue(forKey: found.bytes) })
        else { return nil }
        await removeMark(of: found.version)
        return keys
    }

    /// Operators know a used ticket by its ``Digests``; a mark that stays only makes them warn.
    private func removeMark(of version: ObjectVersion) async {
        _ = try? await store.write(emptied(), to: place, when: .version(version))
    }

    /// The places of the tickets that have expired without being used.
    public static func expired(in store: any StateStore, _ layout: ClusterLayout, now: Date) async throws -> [StoreKey]
    {
        try await store.read(store.list(layout.joinTickets())).filter { _, object in
            stored(in: object).map { $0.box != nil && $0.expires <= now.formatted(.iso8601) } ?? false
        }.keys.sorted()
    }

    private func emptied() throws -> [UInt8] { try encodeForStore(Stored(expires: document.expires)) }

    private func open() async throws -> (IssuedKeys, ObjectVersion) {
        let withdrawn = JoinDocument.refusal(
            "withdrawn",
            "was withdrawn or replaced, or is not for the cluster in \(store.url)"
        )
        guard let object = try await store.read(place), let stored = Self.stored(in: object) else { throw withdrawn }
        guard let box = stored.box else { throw Self.used }
        guard
            let bytes = try? ChaChaPoly.open(.init(combined: box), using: key, authenticating: document.signedBytes()),
            let keys = try? JSONDecoder().decode(IssuedKeys.self, from: bytes)
        else { throw withdrawn }
        return (keys, object.version)
    }

    private static var used: Failure { JoinDocument.refusal("used", "has already been used") }

    private static func stored(in object: StoredObject) -> Stored? {
        try? JSONDecoder().decode(Stored.self, from: Data(object.bytes))
    }
}
