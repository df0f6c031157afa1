// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import ClusterState
import Convergence
import Core
import Keys
import StateStore

/// Plans what an update writes to the store.
struct StorePlanner: UpdatePart {
    let context: UpdateContext
    let stored: StoredCluster
    let checked: CheckedSources
    /// Those of the next generation.
    let objects: [String: [UInt8]]

    /// The keys, the generation, the specs and the agents that are written to the store.
    func changes() async throws -> [PlanEntry] {
        var changes = stored.missing.map { PlanEntry(.create, $0) } + checked.versionChanges
        let generation = GenerationChange(context: context, objects: objects, standing: stored.standing)
        if let change = try await generation.entry(with: stored.keyring) { changes.append(change) }
        if changes.publishes, let zone = try await generation.abandonedZone() {
            changes.append(PlanEntry(.delete, PlanEntry.dnsRecordsKind, zone.names.zone))
        }
        if let change = try await declarationChange(beside: changes) { changes.append(change) }
        if options.isUrgent { changes.append(UrgentPublication(cluster: cluster).entry) }
        changes += request.past?.losses ?? []
        return changes + (try await agentChanges())
    }

    /// Refuses older copies of the store's objects, or lists them if the request accepts them.
    func rollbackChanges() async throws -> [PlanEntry] {
        guard options.acceptsRollback else {
            let check = ReplayCheck(commands, specs: request.edit?.replaced ?? checked.specs, in: repository)
            try await check.run(publishing: objects, over: stored.standing)
            return []
        }
        var older = try await repository.superseded(in: cluster.name).keys.sorted().map { Change("+", "\($0)") }
        // The other changes are those to the store's generation, which may be an old copy too.
        if !request.isRecovery, let seen = try await repository.newestKnown(of: cluster.name),
            seen.generation > stored.standing.generation?.number ?? 0
        {
            let names = Set(seen.objects.keys).union(objects.keys).filter { seen.objects[$0] != objects[$0]?.sha256 }
            older += names.sorted().map { name in
                let sign = objects[name] == nil ? "-" : seen.objects[name] == nil ? "+" : "~"
                return Change(sign, "\(name), compared with generation \(seen.generation)")
            }
        }
        return older.isEmpty ? [] : [PlanEntry(.modify, "accepted older copies", changes: older)]
    }

    /// The agents that came with the CLI, and that the store lacks.
    private func agentChanges() async throws -> [PlanEntry] {
        let agents = StoredAgents(store: store, layout: layout)
        var changes: [PlanEntry] = []
        for entry in checked.lock.assets where entry.asset.isInStore {
            if try await !agents.contains(entry.asset) { changes.append(.upload(of: entry.name)) }
        }
        return changes
    }

    /// The changes to the specs in the store that the other changes do not show; `nil` if there are none.
    private func declarationChange(beside others: [PlanEntry]) async throws -> PlanEntry? {
        let edit = try request.past?.edit(of: cluster.name) ?? request.edit
        let shown = Set(others.flatMap(\.changes).map(\.description))
        let objects: [ObjectChanges.Write] = edit?.changes.changes ?? []
        let all = objects.flatMap { object -> [Change] in
            let name = object.key.parts.dropFirst().joined(separator: "/")
            let old: [String: [UInt8]] = object.before.map { [name: $0.bytes] } ?? [:]
            return ObjectDifference(from: old, to: object.after.map { [name: $0] } ?? [:]).changes(withholding: false)
        }
        let changes = all.filter { !shown.contains($0.description) }
        return changes.isEmpty ? nil : PlanEntry(.modify, "declaration", changes: changes)
    }
}
