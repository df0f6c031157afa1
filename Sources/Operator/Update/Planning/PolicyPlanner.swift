// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import StateStore

/// Decides whether the machines begin to enforce NetworkPolicies, since those that lay idle would then cut traffic.
struct PolicyPlanner: UpdatePart {
    let context: UpdateContext
    let stored: StoredCluster

    /// Whether they enforce them if the spec is silent, and what the plan says about that; `had` is what is published.
    func decide(had: Bool) async throws -> (byDefault: Bool, warnings: [String]) {
        let spec = cluster.cluster.spec
        guard spec.suitsOwnEnforcer, stored.standing.place.number > 0 || stored.standing.place.version != nil else {
            return (had, [])
        }
        // A cluster of which the store has lost everything looks like a new one.
        let had = had && stored.inForce != nil
        let kept = try await reverted(had)
        guard !had, !options.withholdsFreeText else { return (kept, []) }
        let isOn = spec.statedPolicyEnforcement ?? kept
        guard isOn || spec.statedPolicyEnforcement == nil && isOccasion else { return (kept, []) }
        let names = await answer { try await $0.items(at: NetworkPolicy.collection, keeping: NetworkPolicy.fields) }
            .map { $0.map { NetworkPolicy($0).name }.sorted().joined(separator: ", ") }
        let text: String
        switch names {
        case .success(""): return (true, [])
        case .success(let names) where isOn: text = "these NetworkPolicies begin to apply: \(names)"
        case .success(let names):
            text =
                "NetworkPolicies stay without effect, since these would begin to apply: \(names);"
                + " review them, and set the field to true or false"
        case .failure(let error) where isOn:
            text =
                "all NetworkPolicies begin to apply, and the API does not say which there are"
                + " (\(CommandFailure.reason(of: error)))"
        case .failure(let error):
            text =
                "NetworkPolicies stay without effect, since the API does not say whether there are any"
                + " (\(CommandFailure.reason(of: error))); update again once it answers, or set the field to true or false"
        }
        return (kept, ["spec.networkPolicies.enabled: \(text)".onOneLine])
    }

    /// The add-ons without the one that the machines have replaced; `nil` if there is none, or the cluster may still have it.
    func withoutRemovedEnforcer(_ addons: ResolvedAddons) async throws -> ResolvedAddons? {
        let path = "/api/v1/namespaces/kube-system/configmaps/\(AddonInventory.reference.name)"
        guard isOccasion, addons.published.index.addons[PolicyHandover.key]?.isSuperseded == true,
            case .success(let inventory) = await answer({ try await $0.get(path) }),
            try AddonInventory(inventory).addons[PolicyHandover.key] == nil
        else { return nil }
        var rest = addons
        rest.published.remove(PolicyHandover.key)
        return rest
    }

    /// Whether this is an ordinary update of the whole cluster; any other does only what it was asked for.
    private var isOccasion: Bool {
        let isWhole =
            switch request.source {
            case .specs: true
            case .edit(let edit): edit.deletedGroups.isEmpty
            case .limited, .revert, .recovery: false
            }
        return isWhole && !options.keepsDefaults && !options.isUrgent && !options.withholdsFreeText
            && cluster.takeover == nil && !cluster.isParked
    }

    /// A revert takes back what the operator has switched, but not the arrival of the default.
    private func reverted(_ had: Bool) async throws -> Bool {
        guard let past = request.past?.defaults?.enforcesPolicies else { return had }
        guard had, !past else { return past }
        let spec = try await unlessDamaged { try await stored.standing.generation?.object(named: "spec/cluster.json") }
        guard let spec = spec ?? nil else { return true }
        return try JSONValue(parsing: spec).member(at: "spec.networkPolicies.enabled") != .bool(true)
    }
}
