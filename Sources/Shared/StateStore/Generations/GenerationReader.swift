// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI

/// Reads generations, and accepts only what a trusted key has signed.
public struct GenerationReader: Sendable {
    private let store: any StateStore
    private let layout: ClusterLayout
    private let trust: HeadTrust

    /// Creates a reader of a cluster's generations.
    public init(store: any StateStore, layout: ClusterLayout, trust: HeadTrust) {
        self.store = store
        self.layout = layout
        self.trust = trust
    }

    /// The verified head with its version; `nil` if nothing has been published.
    ///
    /// - Throws: ``GenerationError``, ``StoreError``.
    public func head() async throws -> PublishedHead? {
        guard let object = try await store.read(layout.head()) else { return nil }
        return try verified(object)
    }

    private func verified(_ object: StoredObject) throws -> PublishedHead {
        let head = try decode(object.bytes)
        guard head.cluster == layout.clusterName else {
            throw GenerationError.foreign(cluster: layout.clusterName, found: head.cluster)
        }
        try trust.check(head)
        return PublishedHead(head: head, version: object.version)
    }

    /// The current generation, with its manifest verified against the head.
    ///
    /// - Parameter followed: The generation already followed; an older one, or a different one with the same number, is
    ///   refused.
    /// - Returns: The generation, whose objects are verified when they are read.
    /// - Throws: ``GenerationError``, ``StoreError``.
    public func current(after followed: FollowedGeneration? = nil) async throws -> Generation {
        guard let head = try await head()?.head else {
            throw GenerationError.notPublished(cluster: layout.clusterName)
        }
        if let followed {
            guard head.generation >= followed.number else {
                throw GenerationError.older(
                    cluster: layout.clusterName,
                    found: head.generation,
                    required: followed.number
                )
            }
            guard head.generation > followed.number || head.manifest == followed.manifest else {
                throw GenerationError.forked(cluster: layout.clusterName, generation: head.generation)
            }
        }
        return try await generation(head.generation, manifest: head.manifest)
    }

    /// The state of the current generation, for publishing the next one.
    ///
    /// - Parameter followed: The highest generation that any machine follows; 0 for none.
    /// - Returns: The state, which includes any damage.
    /// - Throws: ``GenerationError/newer(cluster:format:)``, since a newer release's generation is not damaged;
    ///   ``StoreError``.
    public func standing(followed: Int = 0) async throws -> GenerationHealth {
        var place = PublicationBase(version: nil, manifest: nil, number: followed)
        var generation: Generation?
        do {
            guard let object = try await store.read(layout.head()) else {
                throw GenerationError.notPublished(cluster: layout.clusterName)
            }
            place.version = object.version
            let head = try verified(object).head
            place.manifest = head.manifest
            place.number = max(followed, head.generation)
            let found = try await self.generation(head.generation, manifest: head.manifest)
            _ = try await found.objects()
            generation = found
            guard head.generation >= followed else {
                throw GenerationError.older(cluster: layout.clusterName, found: head.generation, required: followed)
            }
            return GenerationHealth(place: place, generation: found, fault: nil)
        } catch GenerationError.newer(let cluster, let format) {
            throw GenerationError.newer(cluster: cluster, format: format)
        } catch let fault as GenerationError {
            return GenerationHealth(place: place, generation: generation, fault: fault)
        }
    }

    /// The current generation and its predecessors, newest first, following each manifest's parent.
    ///
    /// - Parameter limit: The maximum number of generations.
    /// - Returns: Nothing only if nothing has been published.
    /// - Throws: ``GenerationError``, ``StoreError``.
    public func history(limit: Int = .max) async throws -> [Generation] {
        let (history, error) = try await readableHistory(limit: limit)
        if let error { throw error }
        return history
    }

    /// The same as far as the predecessors can be read, with the error that has ended that.
    package func readableHistory(limit: Int) async throws -> (history: [Generation], error: (any Error)?) {
        guard limit > 0, try await head() != nil else { return ([], nil) }
        var history = [try await current()]
        do {
            let numbers = try await numbers()
            while history.count < limit, let last = history.last, let parent = last.manifest.parent {
                guard let generation = try await ancestor(parent, below: last.number, among: numbers) else { break }
                history.append(generation)
            }
        } catch {
            return (history, error)
        }
        return (history, nil)
    }

    /// The history up to the first generation that is damaged.
    package func intactHistory(limit: Int = .max) async throws -> [Generation] {
        guard let (history, error) = try await unlessDamaged({ try await readableHistory(limit: limit) }) else {
            return []
        }
        if let error, (error as? any PossibleDamage)?.isDamage != true { throw error }
        return history
    }

    /// The generation before another one, for a machine, which may not list the store; `nil` if there is none.
    package func predecessor(of generation: Generation) async throws -> Generation? {
        guard let parent = generation.manifest.parent else { return nil }
        return try await ancestor(
            parent,
            below: generation.number,
            among: Set(max(1, generation.number - 20)..<generation.number)
        )
    }

    /// All used numbers, including those of generations that never came into force.
    func numbers() async throws -> Set<Int> {
        let prefix = try layout.generations()
        return Set(
            try await store.list(prefix).compactMap { key in
                key.parts.dropFirst(prefix.parts.count).first.flatMap { Int($0) }
            }
        )
    }

    /// Matches by digest, since interrupted publications leave numbers between a generation and its parent.
    private func ancestor(_ digest: String, below number: Int, among numbers: Set<Int>) async throws -> Generation? {
        for candidate in numbers.sorted(by: >) where candidate < number {
            guard let object = try await store.read(layout.manifest(candidate)), object.bytes.sha256 == digest else {
                continue
            }
            return try await generation(candidate, manifest: digest)
        }
        return nil
    }

    private func generation(_ number: Int, manifest digest: String) async throws -> Generation {
        guard let object = try await store.read(layout.manifest(number)) else {
            throw GenerationError.manifestMissing(cluster: layout.clusterName, generation: number)
        }
        let found = object.bytes.sha256
        func mismatch(_ found: String) -> GenerationError {
            .manifestMismatch(
                cluster: layout.clusterName,
                generation: number,
                expected: "sha256 \(digest)",
                found: found
            )
        }
        guard found == digest else { throw mismatch("sha256 \(found)") }
        try refuseNewer(object.bytes)
        // The digest matches, so anything wrong from here on was published that way.
        guard let manifest = try? JSONDecoder().decode(GenerationManifest.self, from: Data(object.bytes)) else {
            throw mismatch("something other than a manifest")
        }
        guard manifest.generation == number, manifest.cluster == layout.clusterName else {
            throw mismatch("the manifest of generation \(manifest.generation) of \(manifest.cluster)")
        }
        return Generation(manifest: manifest, digest: digest, store: store, layout: layout)
    }

    private func refuseNewer(_ bytes: [UInt8]) throws {
        struct Format: Decodable { let format: Int }
        guard let format = try? JSONDecoder().decode(Format.self, from: Data(bytes)).format,
            format > GenerationHead.currentFormat
        else { return }
        throw GenerationError.newer(cluster: layout.clusterName, format: format)
    }

    private func decode(_ bytes: [UInt8]) throws -> GenerationHead {
        try refuseNewer(bytes)
        let data = Data(bytes)
        guard let head = try? JSONDecoder().decode(GenerationHead.self, from: data) else {
            throw unreadable("not valid JSON of a head (\(bytes.count) bytes)")
        }
        guard head.format == GenerationHead.currentFormat, head.generation > 0, try head.encoded() == bytes else {
            throw unreadable("not encoded the way kopslite does")
        }
        return head
    }

    private func unreadable(_ reason: String) -> GenerationError {
        .headUnreadable(cluster: layout.clusterName, reason: reason)
    }
}
