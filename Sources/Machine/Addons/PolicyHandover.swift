// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI

/// The end of the catalogue's enforcer of NetworkPolicies on the default network, whose machines take over its work.
///
/// The generation keeps the add-on with a mark, since a protokube of 0.5.0 would remove at once one that has left it.
package enum PolicyHandover {
    package static let key = Addon.Origin.catalogue.key(of: "kube-network-policies")

    /// Why the add-on has to stay; `nil` if no Node needs it.
    package static func obstacle(among nodes: [JSONValue], hasPolicies: Bool) -> String? {
        let able: [Enforcement?] = hasPolicies ? [.enforcing] : [.enforcing, .idle]
        let names = nodes.filter { !able.contains(Enforcement(of: $0)) }.map(\.objectName).sorted()
        guard !names.isEmpty else { return nil }
        let others = names.count > 4 ? " and \(names.count - 4) more" : ""
        return "it stays until NetworkPolicies are enforced by \(names.prefix(4).joined(separator: ", "))\(others)"
    }

    /// The same for a cluster; once the add-on has gone, it does not come back for a Node that joins.
    package static func obstacle(in cluster: any TrialCluster) async throws -> String? {
        guard try AddonInventory(await cluster.find(AddonInventory.reference)).addons[key] != nil else { return nil }
        do {
            let path = NetworkPolicy.collection + "?timeoutSeconds=30"
            let policies = try await cluster.items(at: path, fields: ["metadata": ["name": .all]])
            return obstacle(among: try await cluster.nodes(), hasPolicies: !policies.isEmpty)
        } catch {
            // The other add-ons are applied all the same.
            return "it stays, since the machines cannot be looked at: \(error)"
        }
    }
}

extension AddonIndex.Entry {
    /// Whether a ``PolicyHandover`` removes it.
    ///
    /// The mark is among the inputs, which the local copy of 0.5.0's protokube keeps.
    package var isSuperseded: Bool { inputs?["superseded"] != nil }

    package mutating func supersede() { inputs = (inputs ?? [:]).merging(["superseded": ""]) { $1 } }
}
