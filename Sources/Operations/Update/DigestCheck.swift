// SPDX-License-Identifier: Apache-2.0
import Assets
import ClusterAPI
import Foundation
import StateStore

/// Refuses files that have changed under the same name, because whoever runs a mirror can change their `.sha256` too.
struct DigestCheck {
    /// The downloads that are about to be published.
    let lock: AssetLock
    let commands: UpdateCommands

    /// Compares the downloads with those that were published before.
    func run(in repository: ClusterRepository) async throws {
        let reader = try await repository.generations(of: commands.clusterName)
        var locks = try await self.locks(reader, limit: 1)
        // A file may come back from an earlier generation, as when a Kubernetes release is chosen again.
        if !Set(lock.assets.map(\.path)).isSubset(of: locks.joined().map(\.path)) {
            locks = try await self.locks(reader, limit: 100)
        }
        guard let published = locks.first else { return }
        let earlier = locks.dropFirst().joined().filter { !AssetCatalogue.optionalImages.contains($0.name) }
        let gone = published.filter { old in
            AssetCatalogue.optionalImages.contains(old.name) && !lock.assets.contains { $0.name == old.name }
        }
        let reasons =
            lock.assets.compactMap { change(to: $0, since: published + earlier) }
            + gone.map { "\($0.path) is no longer in the file repository" }
        guard !reasons.isEmpty else { return }
        throw CommandFailure(
            reasons: reasons,
            details: [
                "check who can write to the file repository; if you expect this, as after installing another release:"
                    + " \(commands.retry) --accept-new-digests"
            ]
        )
    }

    /// The downloads of the generations in which they can be verified, newest first.
    private func locks(_ reader: GenerationReader, limit: Int) async throws -> [[AssetLock.Entry]] {
        var locks: [[AssetLock.Entry]] = []
        for generation in try await unlessDamaged({ try await reader.history(limit: limit) }) ?? [] {
            let bytes = try await unlessDamaged { try await generation.object(named: AssetLock.objectName) }
            if let bytes { locks.append(try JSONDecoder().decode(AssetLock.self, from: Data(bytes)).assets) }
        }
        return locks
    }

    private func unlessDamaged<Value>(_ read: () async throws -> Value) async throws -> Value? {
        do { return try await read() } catch is GenerationError { return nil }
    }

    private func change(to new: AssetLock.Entry, since published: [AssetLock.Entry]) -> String? {
        // The repository itself chooses the paths of images, and whether it has the optional ones.
        let isOptional = AssetCatalogue.optionalImages.contains(new.name)
        let old = published.first { old in
            isOptional ? old.name == new.name : old.path == new.path || new.image != nil && old.image == new.image
        }
        guard let old else { return isOptional ? "\(new.path) is new in the file repository" : nil }
        guard old.sha256 != new.sha256 || old.image != new.image else { return nil }
        return "\(new.path) has changed in the file repository: its SHA-256 was \(old.sha256), and is \(new.sha256)"
    }
}
