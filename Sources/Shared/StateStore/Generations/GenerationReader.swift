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
        guard limit > 0, let head = try await head()?.head else { return ([], nil) }
        var history = [try await generation(head.generation, manifest: head.manifest)]
        do {
            var candidates = try await numbers().filter { $0 < head.generation }.sorted(by: >)[...]
            while history.count < limit, history.last?.manifest.parent != nil, !candidates.isEmpty {
                let batch = Array(candidates.prefix(min(limit - history.count, store.width)))
                candidates.removeFirst(batch.count)
                try await extend(&history, among: batch)
            }
        } catch {
            return (history, error)
        }
        return (history, nil)
    }

    /// Reads some manifests at once; a failed read counts only if the history gets as far as that.
    private func extend(_ history: inout [Generation], among numbers: [Int]) async throws {
        let objects = try await numbers.concurrentMap(width: store.width) {
            number -> Result<StoredObject?, any Error> in
            do { return .success(try await store.read(layout.manifest(number))) } catch { return .failure(error) }
        }
        for (number, object) in zip(numbers, objects) {
            guard let parent = history.last?.manifest.parent else { return }
            guard let object = try object.get(), object.bytes.sha256 == parent else { continue }
            history.append(try generation(number, manifest: parent, in: object))
        }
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
        // Interrupted publications leave numbers between a generation and its parent.
        for number in (max(1, generation.number - 20)..<generation.number).reversed() {
            guard let object = try await store.read(layout.manifest(number)), object.bytes.sha256 == parent else {
                continue
            }
            return try self.generation(number, manifest: parent, in: object)
        }
        return nil
    }

    /// All used numbers, including those of generations that never came into force.
    func numbers() async throws -> Set<Int> {
        let children = try await store.children(of: layout.generations())
        return Set(children.folders.union(children.objects).compactMap { Int($0) })
    }

    private func generation(_ number: Int, manifest digest: String) async throws -> Generation {
        guard let object = try await store.read(layout.manifest(number)) else {
            throw GenerationError.manifestMissing(cluster: layout.clusterName, generation: number)
        }
        return try generation(number, manifest: digest, in: object)
    }

    private func generation(_ number: Int, manifest digest: String, in object: StoredObject) throws -> Generation {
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
