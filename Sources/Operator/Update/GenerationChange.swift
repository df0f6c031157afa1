// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import ClusterState
import Convergence
import Core
import Foundation
import Keys
import StateStore

/// How the next generation differs from the current one.
struct GenerationChange: UpdatePart {
    let context: UpdateContext
    let objects: [String: [UInt8]]
    let standing: GenerationHealth

    /// The changes to the current generation; `nil` if there are none.
    func entry(with keyring: Keyring?) async throws -> PlanEntry? {
        // Before the first generation, nothing can be lost.
        let isFirst = standing.place.number == 0 && standing.place.version == nil
        let notes: [String] = standing.fault.flatMap { isFirst ? nil : ["! \($0)"] } ?? []
        guard let current = standing.generation else {
            let added = ObjectDifference(from: [:], to: objects).changes(withholding: options.withholdsFreeText)
            return PlanEntry(.create, PlanEntry.generationKind, changes: added, notes: notes)
        }
        var changes = try await ObjectDifference(from: current.objects(), to: objects)
            .changes(withholding: options.withholdsFreeText)
        if let keyring { changes += Self.trustChanges(from: current.manifest.trust, to: keyring.trust) }
        let isRevised = keyring?.revision != current.manifest.keyringRevision
        if changes.isEmpty, notes.isEmpty, isRevised { changes = [Change("~", "keyring")] }
        if changes.isEmpty, request.isRecovery {
            changes = [Change("~", "number, so that every machine reports again")]
        }
        if changes.isEmpty, options.isUrgent {
            changes = [
                Change("~", "generation \(current.number) again, as urgent, with all that machines have yet to apply")
            ]
        }
        if options.skipsSettingsCheck, !changes.isEmpty || current.manifest.skipsPreflight != true {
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

    /// The versions of the specs and secrets that the next generation is made from.
    func sources() async throws -> GenerationSources {
        let base = try await unlessDamaged {
            try await repository.generations(of: cluster.name).head()?.head.generation
        }
        return try await repository.sources(of: cluster.name, after: base ?? 0) { name, object in
            request.past?.isDraft(name, object, after: base) ?? (objects[name] != object.bytes)
        }
    }

    /// What `log` says about the next generation.
    func message(with keyring: Keyring) async throws -> String {
        if let past = request.past { return past.message }
        if request.isRecovery, let recovered = standing.generation { return "recover generation \(recovered.number)" }
        guard let current = standing.generation else {
            return standing.place.number == 0 ? "create cluster" : "publish everything again"
        }
        let isRenewal = current.manifest.trust == keyring.trust && current.manifest.keyringRevision == keyring.revision
        return try await ObjectDifference(from: current.objects(), to: objects).summary
            ?? (!isRenewal
                ? "update the keyring"
                : options.isUrgent || options.skipsSettingsCheck ? "repeat generation \(current.number)" : "renew")
    }

    /// The zone whose records have to be deleted, because the next generation no longer uses it.
    func abandonedZone() async throws -> ClusterZone? {
        func names(_ bytes: [UInt8]?) -> PublishedNames? {
            bytes.flatMap { try? JSONDecoder().decode(NodeConfig.self, from: Data($0)) }?.controlPlane?.names
        }
        guard let old = try await ClusterZone(of: cluster.name, in: repository, world) else { return nil }
        let group = cluster.groups.first { $0.spec.role.role == .controlPlane }?.metadata.name ?? ""
        let new = names(objects["nodes/\(group).json"])
        return (new?.zone, new?.zoneID) == (old.names.zone, old.names.zoneID) ? nil : old
    }
}
