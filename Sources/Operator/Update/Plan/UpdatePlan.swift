// SPDX-License-Identifier: Apache-2.0
package import CloudObjects
package import Clouds
package import ClusterAPI
import ClusterState
package import Core
import Machines
import Rollout
import StateStore

/// The changes that an update would make, and everything that is needed to make them.
package struct UpdatePlan {
    /// What would be created, modified or deleted.
    package var changes: [PlanEntry]
    /// The downloads that pass only because the request accepts new digests, each with the reason for doubt.
    package let acceptedDigests: [String]
    /// What an operator should know about the add-ons, the releases and the downloads.
    let warnings: [String]
    /// The cluster with all that was found out about it, and the store as it was checked.
    @Indirect var context: UpdateContext
    let addons: ResolvedAddons
    /// The keys and secrets still to create, such as `keyset/etcd-clients-ca`.
    let missing: [String]
    /// Every download.
    package let lock: AssetLock
    /// What the next generation replaces; if somebody else has replaced it since, nothing is published.
    let standing: GenerationHealth
    /// The machines' reports when the plan was made.
    let board: StatusBoard
    /// The machines that only an urgent update gets past.
    let outdatedAgents: OutdatedAgents
    /// The objects for nodes and the resources in the cloud, as far as they do not depend on missing keys.
    @Indirect package var desired: DesiredState
    package let removal: MachineRemoval
    @Indirect var deletionGuard: DeletionGuard
    /// What that rule has found when the plan was made.
    let deletionWarnings: [String]
    /// What the cloud had; `nil` if the request leaves it alone.
    package let found: (any CloudSnapshot)?
    /// The account and region that the changes are for; `nil` if the cloud has none.
    package let location: CloudLocation?
    /// The rolling update that is approved together with the changes; `nil` if none follows them.
    @Indirect var rollout: RolloutPlan? = nil

    package var request: UpdateRequest { context.request }
    /// Whatever else goes into the generation has to be read here.
    var view: ClusterRepository { context.repository }
    /// The machines that exist.
    var launched: [CloudInventory.Machine] { found?.inventory.machines ?? [] }

    /// Whether the cluster already matches its specs.
    package var isEmpty: Bool { changes.isEmpty }

    /// The report, in the same three parts as in kops.
    package var text: String {
        guard !isEmpty else { return "No changes need to be applied" }
        let parts: [([PlanEntry.Action], String)] = [
            ([.create], "Will create resources:"), ([.modify, .start], "Will modify resources:"),
            ([.delete], "Will delete items:"),
        ]
        let sections = parts.compactMap { actions, title -> String? in
            let lines = changes.filter { actions.contains($0.action) }.sorted().flatMap { change in
                (["  \(change.resource)"] + change.details.map { "    \($0)" }).map(\.onOneLine)
            }
            return lines.isEmpty ? nil : ([title] + lines).joined(separator: "\n")
        }
        let steps =
            removal.order.enumerated().map { "  \($0 + 1). \($1)" } + deletionWarnings.map { "  warning: \($0)" }
        return (sections + (steps.isEmpty ? [] : [(["In this order:"] + steps).joined(separator: "\n")]))
            .joined(separator: "\n\n")
    }

    /// Where API servers share no address, control planes are drained before the generation without their etcd members
    /// is published.
    ///
    /// Their kubelets know only their own API servers, which end with those members.
    var drainedFirst: [String] {
        guard context.cluster.facts.apiAddress == .perMachine, !removal.departures.isEmpty else { return [] }
        return removal.drained.filter(removal.controlPlanes.contains)
    }

    /// The resources with the same workers as now.
    func withoutResizing(_ desired: DesiredCloud) -> DesiredCloud {
        let existing = Set(launched.map(\.name))
        var result = desired
        result.machines.removeAll { $0.role == .node && !existing.contains($0.name) }
        result.retained.formUnion(Set(removal.machines).subtracting(removal.controlPlanes))
        return result
    }
}

/// The kinds of an update's own changes, beside those of the cloud's objects.
extension PlanEntry {
    static let generationKind = "generation"
    static let dnsRecordsKind = "dns-records"
    static let addressesKind = "addresses"
    static let endOfTakeover = PlanEntry(.modify, "takeover", notes: ["it ends, since no worker of kops is left"])

    static func upload(of agent: String) -> PlanEntry { PlanEntry(.create, "agent", agent) }
}

extension [PlanEntry] {
    /// Whether a new generation is among the changes.
    var publishes: Bool { contains { $0.kind == PlanEntry.generationKind } }
}

extension FollowProgress {
    /// The progress as a plan has found it.
    package init(of cluster: ResolvedCluster, asIn plan: UpdatePlan) async {
        await self.init(of: cluster, head: plan.standing.place.number, board: plan.board, in: plan.view)
    }
}
