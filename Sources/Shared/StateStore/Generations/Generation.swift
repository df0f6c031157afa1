// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// A generation with a verified manifest; its objects are verified when they are read.
public struct Generation: Sendable {
    /// The verified manifest.
    public let manifest: GenerationManifest
    /// The SHA-256 of the manifest's bytes.
    public let digest: String
    private let store: any StateStore
    private let layout: ClusterLayout

    init(manifest: GenerationManifest, digest: String, store: any StateStore, layout: ClusterLayout) {
        self.manifest = manifest
        self.digest = digest
        self.store = store
        self.layout = layout
    }

    /// The generation's number, starting at 1.
    public var number: Int { manifest.generation }
    /// What a machine that follows this generation remembers.
    public var followed: FollowedGeneration {
        FollowedGeneration(number: number, manifest: digest, trust: manifest.trust, expires: manifest.expires)
    }

    /// An object's bytes, verified against the manifest.
    ///
    /// - Throws: ``GenerationError`` if it is unlisted, missing or altered; ``StoreError`` if it cannot be read.
    public func object(named name: String) async throws -> [UInt8] {
        guard manifest.objects[name] != nil else {
            throw GenerationError.objectUnlisted(cluster: manifest.cluster, name: name, generation: number)
        }
        guard let object = try await store.read(layout.object(name, in: number)) else {
            throw GenerationError.objectMissing(cluster: manifest.cluster, name: name, generation: number)
        }
        return try verified(object, name)
    }

    /// All objects by name, verified.
    public func objects() async throws -> [String: [UInt8]] { try await objects { _ in true } }

    /// The objects with some of the names, verified.
    package func objects(where isWanted: (String) -> Bool) async throws -> [String: [UInt8]] {
        let keys = try manifest.objects.keys.filter(isWanted).sorted().map {
            (name: $0, key: try layout.object($0, in: number))
        }
        let found = try await store.read(keys.map(\.key))
        return try Dictionary(
            uniqueKeysWithValues: keys.map { name, key in
                guard let object = found[key] else {
                    throw GenerationError.objectMissing(cluster: manifest.cluster, name: name, generation: number)
                }
                return (name, try verified(object, name))
            }
        )
    }

    private func verified(_ object: StoredObject, _ name: String) throws -> [UInt8] {
        let expected = manifest.objects[name] ?? ""
        let found = object.bytes.sha256
        guard found == expected else {
            throw GenerationError.objectAltered(
                cluster: manifest.cluster,
                name: name,
                generation: number,
                expected: expected,
                found: found
            )
        }
        return object.bytes
    }
}
