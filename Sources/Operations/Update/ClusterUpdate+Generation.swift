// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import Foundation
import StateStore

/// Whether an update needs a new generation, and its publication.
extension ClusterUpdate {
    /// The changes to the current generation; `nil` if there are none.
    func generationChange(
        _ objects: [String: [UInt8]],
        _ standing: GenerationHealth,
        _ keyring: Keyring?
    ) async throws -> ResourceChange? {
        // Before the first generation, nothing can be lost.
        let isFirst = standing.place.number == 0 && standing.place.version == nil
        var details = standing.fault.flatMap { isFirst ? nil : ["! \($0)"] } ?? []
        guard let current = standing.generation else {
            details += objects.keys.sorted().map { "+ \($0)" }
            return ResourceChange(.create, "generation", details: details)
        }
        details += try await ObjectDifference(from: current.objects(), to: objects)
            .lines(withholding: request.withholdsFreeText)
        if let keyring { details += Self.trustLines(from: current.manifest.trust, to: keyring.trust) }
        if details.isEmpty, keyring?.revision != current.manifest.keyringRevision { details.append("~ keyring") }
        let halfLife = now + GenerationManifest.lifetime / 2
        if details.isEmpty, let expires = current.manifest.expires,
            current.followed.expiry(of: cluster.name, at: halfLife) != nil
        {
            details.append("~ renewal: it is valid only until \(expires)")
        }
        return details.isEmpty ? nil : ResourceChange(.modify, "generation", details: details)
    }

    /// Nodes also need to learn of changed signing keys.
    private static func trustLines(from old: [TrustedKey], to new: [TrustedKey]) -> [String] {
        old.filter { !new.contains($0) }.map { "- signing key \($0.id)" }
            + new.filter { !old.contains($0) }.map { "+ signing key \($0.id)" }
    }

    /// What `log` says about the next generation.
    private func message(
        for objects: [String: [UInt8]],
        over standing: GenerationHealth,
        _ keyring: Keyring
    ) async throws -> String {
        if let past = request.past { return past.message }
        guard let current = standing.generation else {
            return standing.place.number == 0 ? "create cluster" : "publish everything again"
        }
        let isRenewal = current.manifest.trust == keyring.trust && current.manifest.keyringRevision == keyring.revision
        return try await ObjectDifference(from: current.objects(), to: objects).summary
            ?? (isRenewal ? "renew" : "update the keyring")
    }

    /// Publishes a generation if anything has changed, and returns its number.
    func publish(
        _ objects: [String: [UInt8]],
        over standing: GenerationHealth,
        _ keyring: Keyring
    ) async throws -> Int? {
        guard try await generationChange(objects, standing, keyring) != nil else { return nil }
        if let key = keyring.signing.first, keyring.signing.allSatisfy({ $0.trusted.isExpired(at: now) }) {
            throw GenerationError.keyExpired(cluster: cluster.name, key: key.id, notAfter: key.notAfter)
        }
        let writer = GenerationWriter(store: store, keyring: keyring, author: world.author)
        let message = try await message(for: objects, over: standing, keyring)
        let published = try await writer.publish(objects: objects, over: standing.place, message: message, now: now)
        try await repository.remember(published.manifest)
        return published.manifest.generation
    }
}
