// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Foundation
import StateStore

/// Refuses files that have changed under the same name, because whoever runs a mirror can change their `.sha256` too.
struct DigestCheck {
    /// The downloads that are about to be published.
    let lock: AssetLock
    let commands: UpdateCommands

    /// Compares the downloads with those that were published last.
    func run(in repository: ClusterRepository) async throws {
        guard let published = try await published(repository.generations(of: commands.clusterName)) else { return }
        let gone = published.filter { old in
            AssetCatalogue.optionalImages.contains(old.name) && !lock.assets.contains { $0.name == old.name }
        }
        let reasons =
            lock.assets.compactMap { change(to: $0, since: published) }
            + gone.map { "\($0.path) is no longer in the file repository" }
        guard !reasons.isEmpty else { return }
        throw CommandFailure(
            reasons: reasons,
            details: [
                "check who can write to the file repository; if you expect this, as after installing another release:"
                    + " \(commands.resume) --accept-new-digests"
            ]
        )
    }

    /// The downloads of the newest generation in which they can be verified.
    private func published(_ reader: GenerationReader) async throws -> [AssetLock.Entry]? {
        for limit in [1, 10] {
            for generation in try await unlessDamaged({ try await reader.history(limit: limit) }) ?? [] {
                let bytes = try await unlessDamaged { try await generation.object(named: AssetLock.objectName) }
                if let bytes { return try JSONDecoder().decode(AssetLock.self, from: Data(bytes)).assets }
            }
        }
        return nil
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
