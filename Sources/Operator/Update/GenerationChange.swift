// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import ClusterState
import Convergence
import Foundation
import StateStore

/// Whether an update needs a new generation, and its publication.
extension ClusterUpdate {
    /// The changes to the current generation; `nil` if there are none.
    func generationChange(
        _ objects: [String: [UInt8]],
        _ standing: GenerationHealth,
        _ keyring: Keyring?
    ) async throws -> PlanEntry? {
        // Before the first generation, nothing can be lost.
        let isFirst = standing.place.number == 0 && standing.place.version == nil
        let notes: [String] = standing.fault.flatMap { isFirst ? nil : ["! \($0)"] } ?? []
        guard let current = standing.generation else {
            let added = ObjectDifference(from: [:], to: objects).changes(withholding: request.withholdsFreeText)
            return PlanEntry(.create, PlanEntry.generationKind, changes: added, notes: notes)
        }
        var changes = try await ObjectDifference(from: current.objects(), to: objects)
            .changes(withholding: request.withholdsFreeText)
        if let keyring { changes += Self.trustChanges(from: current.manifest.trust, to: keyring.trust) }
        let isRevised = keyring?.revision != current.manifest.keyringRevision
        if changes.isEmpty, notes.isEmpty, isRevised { changes = [Change("~", "keyring")] }
        if changes.isEmpty, request.isRecovery {
            changes = [Change("~", "number, so that every machine reports again")]
        }
        if changes.isEmpty, request.isUrgent {
            changes = [
                Change("~", "generation \(current.number) again, as urgent, with all that machines have yet to apply")
            ]
        }
        if request.skipsPreflight, !changes.isEmpty || current.manifest.skipsPreflight != true {
            changes.append(Change("~", "machines restart programs without asking them about their settings first"))
        }
        if !changes.isEmpty || !notes.isEmpty {
            if let lifetime = cluster.cluster.generationLifetime {
                changes.append(Change("~", "expiry: after \(Int(lifetime / 86400)) days"))
            } else if let lifted = renewal(of: current) {
                changes.append(Change("~", lifted))
            }
            return PlanEntry(.modify, PlanEntry.generationKind, changes: changes, notes: notes)
        }
        return renewal(of: current).map { PlanEntry(.modify, PlanEntry.generationKind, changes: [Change("~", $0)]) }
    }

    /// Why an unchanged generation has to be published again; `nil` if it need not be.
    private func renewal(of current: Generation) -> String? {
        guard let expires = current.manifest.expires else { return nil }
        guard let lifetime = cluster.cluster.generationLifetime else {
            return "expiry: it is valid only until \(expires), and the next one does not expire"
        }
        let isDue = current.followed.expiry(of: cluster.name, at: now + lifetime / 2) != nil
        return isDue ? "renewal: it is valid only until \(expires)" : nil
    }

    /// Nodes also need to learn of changed signing keys.
    private static func trustChanges(from old: [TrustedKey], to new: [TrustedKey]) -> [Change] {
        let removed: [Change] = old.filter { !new.contains($0) }.map { Change("-", "signing key \($0.id)") }
        return removed + new.filter { !old.contains($0) }.map { Change("+", "signing key \($0.id)") }
    }

    /// What `log` says about the next generation.
    private func message(
        for objects: [String: [UInt8]],
        over standing: GenerationHealth,
        _ keyring: Keyring
    ) async throws -> String {
        if let past = request.past { return past.message }
        if request.isRecovery, let recovered = standing.generation { return "recover generation \(recovered.number)" }
        guard let current = standing.generation else {
            return standing.place.number == 0 ? "create cluster" : "publish everything again"
        }
        let isRenewal = current.manifest.trust == keyring.trust && current.manifest.keyringRevision == keyring.revision
        return try await ObjectDifference(from: current.objects(), to: objects).summary
            ?? (!isRenewal
                ? "update the keyring"
                : request.isUrgent || request.skipsPreflight ? "repeat generation \(current.number)" : "renew")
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
        var writer = GenerationWriter(store: store, keyring: keyring, author: world.author)
        writer.lifetime = cluster.cluster.generationLifetime
        var message = try await message(for: objects, over: standing, keyring)
        if request.isUrgent {
            writer.urgency = UrgentPublication.urgency(of: cluster)
            message += " (urgent)"
        }
        writer.skipsPreflight = request.skipsPreflight
        if request.skipsPreflight { message += " (without preflight)" }
        var place = standing.place
        // The history starts again, instead of ending at a generation that is missing.
        if request.isRecovery { place.manifest = nil }
        let published = try await writer.publish(objects: objects, over: place, message: message, now: now)
        try await repository.remember(published.manifest)
        return published.manifest.generation
    }
}
