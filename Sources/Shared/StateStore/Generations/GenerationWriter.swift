// SPDX-License-Identifier: Apache-2.0
import Core
public import FoundationEssentials
package import NodeAPI

/// Publishes generations: the objects, then the manifest, then the head by compare-and-swap.
///
/// The previous generation stays in force until the last write succeeds. No object is ever written twice: the remains
/// of an interrupted publication are left alone, and the next generation takes the next free number.
public struct GenerationWriter: Sendable {
    private let store: any StateStore
    private let layout: ClusterLayout
    private let signers: [SigningKey]
    private let author: String
    private var keyring: Keyring?
    /// How long the generations of a keyring are valid, in seconds; `nil` for ever.
    package var lifetime: TimeInterval? = GenerationManifest.lifetime
    /// The mark of the generations that it publishes; `nil` for none.
    package var urgency: Urgency?
    package var skipsSettingsCheck = false
    package var supportedSince: Int?
    package var sources: GenerationSources?

    /// Creates a publisher of a cluster's generations.
    ///
    /// - Parameters:
    ///   - store: The store to publish to.
    ///   - layout: The cluster's layout in it.
    ///   - signers: The keys in force; each signs every head.
    ///   - author: The publisher, as `user@host`.
    public init(store: any StateStore, layout: ClusterLayout, signers: [SigningKey], author: String) {
        self.store = store
        self.layout = layout
        self.signers = signers
        self.author = author
    }

    /// Creates a publisher whose generations expire, and pass on the trust of a keyring.
    public init(store: any StateStore, keyring: Keyring, author: String) {
        self.init(
            store: store,
            layout: ClusterLayout(clusterName: keyring.cluster),
            signers: keyring.signing,
            author: author
        )
        self.keyring = keyring
    }

    /// Publishes a generation in place of the current one, even if that is damaged.
    ///
    /// - Parameters:
    ///   - objects: The bytes by name, such as `nodes/control-plane-a.json`.
    ///   - place: What the objects were planned against, as ``GenerationReader/standing(followed:)`` returned it.
    ///   - message: The reason, in one line.
    ///   - now: The publication time.
    /// - Returns: The new head and its manifest.
    /// - Throws: ``GenerationError/raced(cluster:expected:found:)`` if it has been replaced since; ``StoreError``.
    @discardableResult
    public func publish(
        objects: [String: [UInt8]],
        over place: PublicationBase,
        message: String,
        now: Date
    ) async throws -> (head: PublishedHead, manifest: GenerationManifest) {
        let number = try await nextNumber(after: place.number)
        let objects = objects.sorted { $0.key < $1.key }
        do {
            // The first one alone, so that of two publishers with the same number one stops and the other continues.
            for batch in [objects.prefix(1), objects.dropFirst()] {
                _ = try await Array(batch).concurrentMap(width: store.width) { name, bytes in
                    guard try StoreKey(name).description == name else { throw StoreError.badKey(name) }
                    try await store.write(bytes, to: layout.object(name, in: number), when: .absent)
                }
            }
            var list = GenerationManifest(
                cluster: layout.clusterName,
                generation: number,
                parent: place.manifest,
                created: now.formatted(.iso8601),
                author: author,
                message: message,
                trust: keyring?.trust ?? signers.map(\.trusted),
                objects: Dictionary(uniqueKeysWithValues: objects.map { ($0.key, $0.value.sha256) })
            )
            list.keyringRevision = keyring?.revision
            list.urgency = urgency
            list.skipsPreflight = skipsSettingsCheck ? true : nil
            list.supportedSince = supportedSince
            list.sources = sources
            if keyring != nil {
                list.expires = lifetime.map { (now + $0).formatted(.iso8601) }
                list.isUnlimited = lifetime == nil ? true : nil
            }
            let manifest = try encodeForStore(list)
            try await store.write(manifest, to: layout.manifest(number), when: .absent)
            let head = try GenerationHead(
                cluster: layout.clusterName,
                generation: number,
                manifest: manifest.sha256,
                signers: signers
            )
            let version = try await store.write(
                head.encoded(),
                to: layout.head(),
                when: place.version.map { .version($0) } ?? .absent
            )
            return (PublishedHead(head: head, version: version), list)
        } catch StoreError.conflict {
            throw try await raced(place)
        }
    }

    private var reader: GenerationReader {
        GenerationReader(store: store, layout: layout, trust: HeadTrust(signers.map(\.trusted)))
    }

    private func nextNumber(after number: Int) async throws -> Int {
        let last = max(number, try await reader.numbers().max() ?? 0)
        guard last < .max else {
            throw StoreError.corrupt(
                key: "\(try layout.generations())/\(last)",
                reason:
                    "its number is the highest possible, so no generation can follow; no publisher wrote it, remove it"
            )
        }
        return last + 1
    }

    private func raced(_ place: PublicationBase) async throws -> GenerationError {
        // An unreadable head is reported by the next look at the store, not here.
        let found = await forHint { try await reader.head() }
        return .raced(
            cluster: layout.clusterName,
            expected: place.version == nil ? "none" : "generation \(place.number)",
            found: found?.version == place.version
                ? "another generation being published" : found.map { "generation \($0.head.generation)" } ?? "none"
        )
    }
}
